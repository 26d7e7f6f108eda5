// Real processes with encryption change from the release to the current build and back, while all of them keep sending.

import { join } from 'node:path';
import { expect, it } from 'vitest';
import { repository } from '../package/installed.ts';
import { freePorts } from '../support/ports.ts';
import { runInTest } from '../support/run-in-test.ts';
import type { Running } from '../support/running.ts';
import { holdsWithin } from '../support/until.ts';
import { urlOfEntryPoint } from './entry-points.ts';
import { release } from './release-build.ts';

const PROGRAM = join(import.meta.dirname, 'rollout-program.mjs');
const NAMES = ['a', 'b', 'c'];
const KEY = '07'.repeat(32);
const KINDS = ['message', 'broadcast', 'request'];

/** One process of rollout-program.mjs. */
class Instance {
	readonly id: string;
	readonly running: Running;
	/** Each text is `<id> <number>`, and `to` has the ids of the other members in the sender's view. */
	readonly sent: { readonly sent: string; readonly to: readonly string[] }[] = [];
	/** Each is `<kind> <text>`. */
	readonly got: string[] = [];

	constructor(id: string, build: string, options: object) {
		const argument = JSON.stringify({ library: urlOfEntryPoint(build), id, key: KEY, options });
		this.id = id;
		this.running = runInTest(process.execPath, [PROGRAM, argument], { title: id });
		this.running.onLine((text) => {
			const line = JSON.parse(text);
			if (line.got) this.got.push(line.got);
			else this.sent.push(line);
		});
	}

	hasEachKindFrom({ id }: Instance): boolean {
		return KINDS.every((kind) => this.got.some((each) => each.startsWith(`${kind} ${id} `)));
	}
}

/** Expects every message and broadcast that was sent so far while the recipient was a member. */
async function expectAllDelivered(recipient: Instance, all: readonly Instance[]): Promise<void> {
	const texts = all.flatMap(({ sent }) => sent.filter(({ to }) => to.includes(recipient.id)).map((each) => each.sent));
	const expected = texts.flatMap((text) => [`message ${text}`, `broadcast ${text}`]);
	const missing = (): string[] => {
		const got = new Set(recipient.got);
		return expected.filter((each) => !got.has(each));
	};
	await holdsWithin(() => missing().length === 0, 20_000);
	expect(missing(), `missing at ${recipient.id}`).toEqual([]);
}

function repeatedIn(texts: readonly string[]): string[] {
	return texts.toSorted().filter((text, i, sorted) => text === sorted[i - 1]);
}

it('a rolling upgrade and its rollback deliver each request, message and broadcast of a delegate once', async () => {
	const firstPort = await freePorts(NAMES.length);
	const seeds = NAMES.map((_, i) => `127.0.0.1:${firstPort + i}`);
	const all: Instance[] = [];
	const members = new Map<string, Instance>();
	const start = (name: string, stage: string, build: string): void => {
		const address = { bindHost: '127.0.0.1', port: firstPort + NAMES.indexOf(name) };
		const options = { name, ...address, seeds, label: 'prod', suspicionTimeoutMs: 30_000 };
		members.set(name, new Instance(`${name}-${stage}`, build, options));
		all.push(members.get(name)!);
	};
	const stop = async (instance: Instance): Promise<void> => {
		await expectAllDelivered(instance, all);
		instance.running.signal('SIGTERM');
		expect(await instance.running.closed, instance.running.stderr).toBe(0);
	};
	const untilAllTalk = async (): Promise<void> => {
		for (const to of members.values())
			for (const from of members.values())
				await from.running.until(`${from.id} reaches ${to.id}`, () => from === to || to.hasEachKindFrom(from));
	};

	for (const name of NAMES) start(name, 'released', release);
	await untilAllTalk();
	for (const [stage, build] of Object.entries({ upgraded: repository, 'rolled-back': release })) {
		for (const name of NAMES) {
			await stop(members.get(name)!);
			start(name, stage, build);
			await untilAllTalk();
		}
	}
	for (const instance of members.values()) await stop(instance);

	for (const { id, got } of all) expect(repeatedIn(got), `repeated at ${id}`).toEqual([]);
	const handled = all.flatMap(({ got }) => got.filter((each) => each.startsWith('request ')));
	expect(handled.sort()).toEqual(all.flatMap(({ sent }) => sent.map((each) => `request ${each.sent}`)).sort());
});
