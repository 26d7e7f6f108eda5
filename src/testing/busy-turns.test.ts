// `cluster.busy`: the length and the phases of a turn, what it reads, and how it ends.

import { expect, it } from 'vitest';
import type { NetworkInput } from '../swim/index.ts';
import { BusyTurns } from './busy-turns.ts';
import { runCluster } from './run-cluster.ts';
import type { NodeProcess, TestCluster } from './test-cluster.ts';

const from = { host: '10.0.0.1', port: 7946 };
const bytes = new Uint8Array(1);

/** Runs all turns, and returns the names of the tasks of each. */
function turnsOf(add: (task: (name: string) => () => void, turns: BusyTurns) => void): string[][] {
	const turns = new BusyTurns();
	const names: string[][] = [[]];
	turns.workMs = () => 100;
	add((name) => () => names.at(-1)!.push(name), turns);
	for (const ms of turns.steps()) if (ms > 0 && names.push([]) > 3) turns.workMs = undefined;
	return names.filter((each) => each.length > 0);
}

it('runs timers and input before the work of the application, and immediates after it', () => {
	const names = turnsOf((task, turns) => {
		for (const phase of ['immediates', 'io', 'timers'] as const) turns.add(phase, task(phase), undefined);
	});
	expect(names).toEqual([['timers', 'io'], ['immediates']]);
});

it('reads 32 packets per turn', () => {
	const names = turnsOf((task, turns) => {
		for (let i = 0; i < 70; i++) turns.add('io', task('packet'), { type: 'packet', from, bytes });
	});
	expect(names.map(({ length }) => length)).toEqual([32, 32, 6]);
});

it('accepts one connection per turn, and reads it from the next one', () => {
	const inputs = [2, 4].flatMap((stream): NetworkInput[] => [
		{ type: 'accept', stream, from },
		{ type: 'data', stream, bytes },
	]);
	const names = turnsOf((task, turns) => {
		for (const [index, input] of inputs.entries()) turns.add('io', task(`${input.type} ${index >> 1}`), input);
	});
	expect(names).toEqual([['accept 0'], ['data 0', 'accept 1'], ['data 1']]);
});

/** Starts a, and returns a function that measures a sleep of 1 ms in its latest process. */
async function startTimed(cluster: TestCluster): Promise<() => Promise<number>> {
	let process: NodeProcess;
	await cluster.start({ name: 'a' }, (_, each) => (process = each));
	return async () => {
		await process.sleep(1);
		const before = cluster.now;
		await process.sleep(1);
		return cluster.now - before;
	};
}

it('makes each turn take about turnMs, until the latest call is ended or the process restarts', () =>
	runCluster({}, async (cluster) => {
		const turnMs = await startTimed(cluster);
		const endFirst = cluster.busy('a', { turnMs: 100 });
		const lengths = [await turnMs(), await turnMs(), await turnMs(), await turnMs()];
		expect(lengths.filter((ms) => ms >= 80 && ms <= 120)).toHaveLength(4);
		expect(new Set(lengths).size).toBeGreaterThan(1);
		const endSecond = cluster.busy('a', { turnMs: 500 });
		endFirst();
		expect(await turnMs()).toBeGreaterThanOrEqual(400);
		endSecond();
		expect(await turnMs()).toBe(1);
		cluster.busy('a', { turnMs: 100 });
		await cluster.restart('a');
		expect(await turnMs()).toBe(1);
	}));

it('runs no turn while the process is paused', () =>
	runCluster({}, async (cluster) => {
		const turnMs = await startTimed(cluster);
		cluster.busy('a', { turnMs: 100 });
		cluster.pause('a');
		const measured = turnMs();
		expect(await Promise.race([measured, cluster.sleep(2_000)])).toBeUndefined();
		cluster.resume('a');
		expect(await measured).toBeGreaterThanOrEqual(80);
	}));

it.each([
	['b', { turnMs: 100 }, /^busy: b is not the name of a node/],
	['a', { turnMs: 0 }, /^turnMs: 0 is not a finite number of at least 1; call busy\(/],
	['a', { turnMs: '100' }, /^turnMs: '100' is not/],
	['a', { turn: 100 }, /turn\b.*turnMs/],
	['a', 100, /^busy: 100 is not an object with the options turnMs/],
])('rejects busy(%j, %j)', (name, options, message) =>
	runCluster({}, async (cluster) => {
		await cluster.start({ name: 'a' });
		expect(() => cluster.busy(name, options as never)).toThrow(message);
	}),
);
