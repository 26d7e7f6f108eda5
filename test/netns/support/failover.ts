// Lets the owners of keys fail in each way, while a caller of the current build keeps sending them requests by key.

import { fileURLToPath } from 'node:url';
import { expect, onTestFinished } from 'vitest';
import { repository } from '../../package/installed.ts';
import { urlOfEntryPoint } from '../../released/entry-points.ts';
import { Running } from '../../support/running.ts';
import { type Host, Network } from './namespaces.ts';

const PROGRAM = fileURLToPath(new URL('failover-program.mjs', import.meta.url));
const OWNERS = ['crashed', 'stopped', 'lost', 'survivor'];
/** Only ends a run that hangs. */
const STEP_MS = 45_000;
const REQUESTS_PER_STEP = 100;

interface Sample {
	readonly sent: number;
	/** All requests with a lower number have ended. */
	readonly ended: number;
	readonly failures: readonly string[];
	readonly slowestMs: number;
	readonly alive: readonly string[];
}

class Caller {
	readonly #running: Running;
	#sample: Sample | undefined;

	constructor(running: Running) {
		this.#running = running;
		running.child.on('message', (sample: Sample) => (this.#sample = sample));
	}

	/** Waits until the member is alive or not, and then until the requests so far and some more have been answered. */
	async expectAnswers(name: string, isAlive: boolean): Promise<Sample> {
		const what = `${name} is ${isAlive ? 'alive' : 'avoided'}`;
		const { sent } = await this.#until(what, ({ alive }) => alive.includes(name) === isAlive);
		const sample = await this.#until(`${what}, and requests end`, ({ ended }) => ended >= sent + REQUESTS_PER_STEP);
		expect(sample.failures, what).toEqual([]);
		return sample;
	}

	#until(what: string, holds: (sample: Sample) => boolean): Promise<Sample> {
		return this.#running.until(what, () => (this.#sample && holds(this.#sample) ? this.#sample : undefined), STEP_MS);
	}
}

/** The owners run the package in `directory`. Resolves to a summary of the requests. */
export async function checkFailover(directory: string): Promise<string> {
	const network = await Network.create({ hosts: OWNERS.length + 1 });
	onTestFinished(() => network.close());
	const [callerHost, ...hosts] = network.hosts as [Host, ...Host[]];
	const hostOf = (name: string): Host => hosts[OWNERS.indexOf(name)]!;
	const start = ({ namespace }: Host, from: string, role: { name: string; owners?: number }): Running => {
		const library = urlOfEntryPoint(from);
		const argument = JSON.stringify({ ...role, library, seed: `${callerHost.address}:7946` });
		const args = ['netns', 'exec', namespace, process.execPath, PROGRAM, argument];
		return new Running('ip', args, { title: role.name, ipc: true });
	};
	const startOwner = (name: string): Running => start(hostOf(name), directory, { name });
	const caller = new Caller(start(callerHost, repository, { name: 'caller', owners: OWNERS.length }));
	const owners = new Map(OWNERS.map((name) => [name, startOwner(name)]));
	const restart = async (name: string, signal: NodeJS.Signals): Promise<void> => {
		await owners.get(name)!.end(signal);
		await caller.expectAnswers(name, false);
		owners.set(name, startOwner(name));
		await caller.expectAnswers(name, true);
	};
	await caller.expectAnswers('survivor', true);

	await restart('crashed', 'SIGKILL');

	owners.get('stopped')!.signal('SIGSTOP');
	await caller.expectAnswers('stopped', false);
	owners.get('stopped')!.signal('SIGCONT');
	await caller.expectAnswers('stopped', true);

	for (const name of OWNERS) await restart(name, 'SIGTERM');

	await network.setLink(hostOf('lost'), 'down');
	const { ended, slowestMs } = await caller.expectAnswers('lost', false);
	return `${ended} requests, the slowest of ${Math.round(slowestMs)} ms`;
}
