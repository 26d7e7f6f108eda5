// Replaces every process of the example store under traffic, and checks all keys.
//   npm run bench -- store [--keys 100000,1000000]

import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setImmediate, setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { createMesh } from 'longbow-mesh';
import { ReplicatedStore } from '../examples/services/store/requests.ts';
import { end, forkRole, role, sendToParent } from './support/fork.ts';
import { Report, type Row, round } from './support/report.ts';

interface Setup {
	readonly name: string;
	readonly seeds: string[];
	readonly keys: number;
}

const ZONES = ['a', 'b', 'c'];
/** As in the example. */
const HAND_OVER_MS = 20_000;
const WRITE_PAUSE_MS = 10;

const keyOf = (i: number): string => `user:${i}`;
const valueFor = (i: number, isOverwritten: boolean): string => `${i}`.padEnd(100, isOverwritten ? 'n' : 'o');

/** Yields to the event loop in between, so that the node keeps answering probes. */
async function forEachKey(keys: number, visit: (i: number) => void): Promise<void> {
	for (let i = 0; i < keys; i++) {
		visit(i);
		if (i % 1_000 === 0) await setImmediate();
	}
}

/** Starts a member, and returns the commands that the parent can call. */
async function startMember({ name, seeds, keys }: Setup) {
	const tags = { role: 'store', zone: name[0]! };
	const mesh = await createMesh({ name, seeds, tags, bindHost: '127.0.0.1', port: 0 });
	const store = new ReplicatedStore(mesh, setTimeout);
	const delays = monitorEventLoopDelay({ resolution: 1 });
	delays.enable();
	let deaths = 0;
	mesh.on('dead', () => deaths++);
	void store.handOver.run();
	while (!store.handOver.isReady) await setTimeout(10);
	return {
		address: () => `127.0.0.1:${mesh.address.port}`,
		/** Each of three members is a replica of all keys. */
		async load() {
			await forEachKey(keys, (i) => {
				// Parsed, so that it takes as much memory as an entry from the network.
				const entry = JSON.parse(JSON.stringify({ key: keyOf(i), value: valueFor(i, false), version: 1 }));
				store.data.shardOf(entry.key).merge(entry);
			});
			delays.reset();
		},
		async overwrite(i: number) {
			try {
				if ((await store.get(keyOf(i))) !== valueFor(i, false)) return 'lost';
				await store.put(keyOf(i), valueFor(i, true));
				return 'acknowledged';
			} catch {
				return 'failed';
			}
		},
		async stop() {
			await mesh.drain();
			await store.handOver.finish(AbortSignal.timeout(HAND_OVER_MS));
			await mesh.leave();
		},
		/** `outcomes` are those of the writes, which go through the keys in order. */
		async countLost(outcomes: string[]) {
			while (!store.data.shards.every((shard) => store.handOver.isFilled(shard))) await setTimeout(10);
			let lost = 0;
			await forEachKey(keys, (i) => {
				const value = store.data.shardOf(keyOf(i)).entries.get(keyOf(i))?.value;
				const isRight = outcomes[i] === 'failed' ? value : value === valueFor(i, i < outcomes.length);
				if (!isRight) lost++;
			});
			return lost;
		},
		usage: () => ({ deaths, turnMs: delays.max / 1e6, megabytes: (process.resourceUsage().maxRSS * 1_024) / 1e6 }),
	};
}

type Commands = Awaited<ReturnType<typeof startMember>>;
type Result<C extends keyof Commands> = Awaited<ReturnType<Commands[C]>>;

function serve(setup: Setup): void {
	const started = startMember(setup);
	process.on('message', async ({ command, argument }: { command: keyof Commands; argument: never }) => {
		sendToParent({ command, result: await (await started)[command](argument) });
	});
}

function fork(setup: Setup): ChildProcess {
	const child = forkRole<{ command: string; result: unknown }>(setup, ({ command, result }) => {
		child.emit(command, result);
	});
	return child.once('exit', () => {
		if (!child.killed) throw new Error(`${setup.name} has failed`);
	});
}

/** Waits until the member is ready. Only one call of each command can be in flight. */
async function call<C extends keyof Commands>(
	child: ChildProcess,
	command: C,
	...[argument]: Parameters<Commands[C]>
): Promise<Result<C>> {
	child.send({ command, argument });
	return (await once(child, command))[0];
}

async function measure(keys: number): Promise<Row> {
	const ready = new Map<ChildProcess, string>();
	const start = async (name: string): Promise<void> => {
		const child = fork({ name, seeds: [...ready.values()], keys });
		ready.set(child, await call(child, 'address'));
	};
	for (const zone of ZONES) await start(`${zone}-1`);
	const old = [...ready.keys()];
	for (const child of old) await call(child, 'load');

	const outcomes: Result<'overwrite'>[] = [];
	let isDone = false;
	const writing = (async () => {
		for (let i = 0; !isDone && i < keys; i++) {
			outcomes.push(await call([...ready.keys()][i % ready.size]!, 'overwrite', i));
			await setTimeout(WRITE_PAUSE_MS);
		}
	})();
	const startedAt = performance.now();
	let handOverMs = 0;
	const usages: Result<'usage'>[] = [];
	for (const [i, child] of old.entries()) {
		await start(`${ZONES[i]}-2`);
		ready.delete(child);
		const stoppedAt = performance.now();
		await call(child, 'stop');
		handOverMs = Math.max(handOverMs, performance.now() - stoppedAt);
		usages.push(await call(child, 'usage'));
	}
	const rolloutMs = performance.now() - startedAt;
	isDone = true;
	await writing;

	let lost = 0;
	for (const child of ready.keys()) usages.push(await call(child, 'usage'));
	for (const child of ready.keys()) lost += await call(child, 'countLost', outcomes);
	await Promise.all([...old, ...ready.keys()].map(end));
	return {
		keys,
		'rollout s': round(rolloutMs / 1_000),
		'longest hand-over s': round(handOverMs / 1_000),
		'peak MB of a process': round(Math.max(...usages.map(({ megabytes }) => megabytes))),
		'longest turn ms': round(Math.max(...usages.map(({ turnMs }) => turnMs))),
		writes: outcomes.length,
		failed: outcomes.filter((outcome) => outcome === 'failed').length,
		'lost copies': lost,
		deaths: usages.reduce((sum, { deaths }) => sum + deaths, 0),
	};
}

async function main(): Promise<void> {
	const { values } = parseArgs({
		options: { json: { type: 'boolean', default: false }, keys: { type: 'string', default: '100000,1000000' } },
	});
	const report = new Report(
		'Three processes of the example store, each preloaded with all values of 100 bytes, are replaced in turn while one client reads and overwrites keys. Then every copy is checked.',
		values.json,
	);
	for (const keys of values.keys.split(',')) {
		report.progress(`${keys} keys`);
		report.add(await measure(Number(keys)));
	}
	report.print();
}

const setup = role<Setup>();
await (setup ? serve(setup) : main());
