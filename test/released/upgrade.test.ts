// Rolling upgrade and rollback: other members see only a leave and a rejoin.

import { expect, it } from 'vitest';
import { repository } from '../package/installed.ts';
import { agree, at, log, start, states } from '../support/mesh.ts';
import { createMeshOf } from './entry-points.ts';
import { release } from './release-build.ts';

type Mesh = Awaited<ReturnType<typeof start>>;

const NAMES = ['a', 'b', 'c', 'd'];
const KEYS = Array.from({ length: 200 }, (_, i) => `user:${i}`);
// No member fails in this test. The long suspicion timeout prevents false positives on a busy machine.
const OPTIONS = { label: 'prod', keys: [new Uint8Array(32).fill(7)], suspicionTimeoutMs: 10_000 };

const tagsOf = (name: string, build: string) => ({ zone: `eu-${name}`, build });

it('keeps views and rings consistent, with no false deaths, through a rolling upgrade and rollback', async () => {
	const builds = { released: await createMeshOf(release), current: await createMeshOf(repository) };
	const mesh = new Map<string, Mesh>();
	const running = new Map<string, string>();
	const eventLogs: ReturnType<typeof log>[] = [];

	const run = async (name: string, build: keyof typeof builds): Promise<void> => {
		await mesh.get(name)?.leave();
		mesh.delete(name);
		const options = { ...OPTIONS, tags: tagsOf(name, build), weight: NAMES.indexOf(name) + 1 };
		const member = await start(name, { ...options, seeds: [...mesh.values()].map(at) }, builds[build]);
		eventLogs.push(log(member));
		mesh.set(name, member);
		running.set(name, build);
	};

	const expectConverged = async (): Promise<void> => {
		const members = [...mesh.values()];
		await agree(members, NAMES.join(' '));
		const owners = members.map(({ ring }) => KEYS.map((key) => ring.owner(key)));
		const tags = members.map((each) => NAMES.map((name) => each.member(name)?.tags));
		for (const each of owners) expect(each).toEqual(owners[0]);
		for (const each of tags) expect(each).toMatchObject(NAMES.map((name) => tagsOf(name, running.get(name)!)));
	};

	for (const name of NAMES) await run(name, 'released');
	await expectConverged();
	for (const build of ['current', 'released'] as const) {
		for (const name of NAMES) {
			await run(name, build);
			await expectConverged();
		}
	}
	const steps = eventLogs.flatMap((events) => NAMES.flatMap((name) => states(events, name)));
	expect(steps).toContain('left>alive');
	expect(steps.filter((step) => step.endsWith('>dead'))).toEqual([]);
	expect([...mesh.values()].map(({ status }) => status.counters.rejected)).toEqual(NAMES.map(() => ({})));
});
