// How long checks wait for a holder that is busy, paused or unreachable, and what they count meanwhile.

import { describe, expect, it } from 'vitest';
import type { Counters } from '../../src/rate-limit/index.ts';
import { slotOf } from '../../src/rate-limit/keys.ts';
import { createHashRing } from '../../src/ring/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { addToEach, countsOf, each, KEYS, keepChecking, startCounters, statusOf, timed } from '../support/counters.ts';
import { casesOfSuite, slowIt } from '../support/slow.ts';

const PATIENT = { suspicionTimeoutMs: 120_000 };
const RING = createHashRing();
for (const name of ['a', 'b', 'c']) RING.add(name);

/** Each process adds 1 to each key at the same moment. Resolves to the counts of each key, in ascending order. */
async function burst(all: readonly Counters[]): Promise<number[][]> {
	const counts = await Promise.all(all.map((counters) => addToEach(counters, 1)));
	return KEYS.map((_, at) => counts.map((ofOne) => ofOne[at]!).sort((x, y) => x - y));
}

function holdersOf(key: string): string[] {
	return RING.owners(slotOf(key), 2);
}

const elsewhere = (cluster: TestCluster, name: string): number =>
	statusOf(cluster, name).checks.second + statusOf(cluster, name).checks.local;

describe('a busy holder', () => {
	it('counts all checks if all processes become busy at once, before any reply was slow', () =>
		runCluster({}, async (cluster) => {
			const all = await startCounters(cluster, ['a', 'b', 'c']);
			for (const { name } of cluster.nodes) cluster.busy(name, { turnMs: 300 });
			expect(await burst(all)).toEqual(KEYS.map(() => [1, 2, 3]));
			expect(cluster.nodes.map(({ name }) => elsewhere(cluster, name))).toEqual([0, 0, 0]);
		}));

	slowIt('counts all checks of an idle process that has seen its slow replies', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startCounters(cluster, ['a', 'b', 'c']);
			cluster.busy('b', { turnMs: 500 });
			keepChecking(cluster, 'a');
			await cluster.sleep(3_000);
			const before = elsewhere(cluster, 'a');
			for (let count = 1; count <= 10; count++) expect(await addToEach(a, 1)).toEqual(each(count));
			expect(elsewhere(cluster, 'a')).toBe(before);
		}),
	);

	it('is asked while it is suspect', () =>
		runCluster({}, async (cluster) => {
			const all = await startCounters(cluster, ['a', 'b', 'c'], PATIENT);
			cluster.pause('b');
			await cluster.until(() => cluster.node('a').member('b')?.state === 'suspect');
			const counts = burst([all[0], all[2]]);
			await cluster.sleep(100);
			cluster.resume('b');
			expect(await counts).toEqual(KEYS.map(() => [1, 2]));
			expect(elsewhere(cluster, 'a')).toBe(0);
		}));

	it('is waited for as long as at the start of a check, although the delay falls meanwhile', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startCounters(cluster, ['a', 'b', 'c'], PATIENT);
			for (const pauseMs of [200, 1_400]) {
				cluster.pause('b');
				const counts = addToEach(a, 1);
				await cluster.sleep(pauseMs);
				cluster.resume('b');
				await counts;
			}
			expect(elsewhere(cluster, 'a')).toBe(0);
		}));

	it.each([0, 1])('sends its copies before caller %i has its results, so that a crash then loses no hit', (at) =>
		runCluster({}, async (cluster) => {
			const all = await startCounters(cluster, ['a', 'b', 'c']);
			for (const { name } of cluster.nodes) cluster.busy(name, { turnMs: 300 });
			keepChecking(cluster, 'b');
			await cluster.sleep(3_000);
			const keys = KEYS.filter((key) => holdersOf(key)[0] === 'b');
			await addToEach(all[at]!, 1, keys);
			cluster.vanish('b');
			expect(await countsOf(all[0], keys)).toEqual(each(1, keys));
		}),
	);

	slowIt('hands all counts to a process that starts, also those of the moment in which it takes over', () =>
		runCluster({}, async (cluster) => {
			const all = await startCounters(cluster, ['a', 'b']);
			for (const name of ['a', 'b']) cluster.busy(name, { turnMs: 300 });
			await burst(all);
			const [c] = await startCounters(cluster, ['c'], {}, 0);
			keepChecking(cluster, 'c');
			for (let sum = 2; sum < 50; sum += 3) {
				await cluster.sleep(1);
				expect(await burst([...all, c])).toEqual(KEYS.map(() => [sum + 1, sum + 2, sum + 3]));
			}
			expect(cluster.node('a').registry('longbow-mesh/counters/login').members('counts')).toContain('c');
		}),
	);
});

describe('among idle processes', () => {
	it.each(
		casesOfSuite([
			['pause', ['b']],
			['kill', ['b']],
			['vanish', ['b']],
			['pause', ['b', 'c']],
			['kill', ['b', 'c']],
			['vanish', ['b', 'c']],
		] as const),
	)('%s of %j delays a check by at most 300 ms for each of them, and later checks not at all', (fault, names) =>
		runCluster({}, async (cluster) => {
			const [a] = await startCounters(cluster, ['a', 'b', 'c', 'd']);
			await addToEach(a, 1);
			await cluster.sleep(100);
			for (const name of names) cluster[fault](name);
			expect(await timed(cluster, addToEach(a, 1))).toBeLessThanOrEqual(300 * names.length);
			for (let i = 0; i < 16; i++) {
				expect(await timed(cluster, addToEach(a, 1))).toBeLessThan(10);
				await cluster.sleep(200);
			}
		}),
	);

	it('the wait is short again soon after a long pause', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startCounters(cluster, ['a', 'b', 'c'], PATIENT);
			cluster.pause('b');
			await addToEach(a, 1);
			await cluster.sleep(4_000);
			cluster.resume('b');
			await cluster.sleep(9_500);
			cluster.pause('b');
			expect(await timed(cluster, addToEach(a, 1))).toBeLessThanOrEqual(300);
		}));

	it.each([300, 12_000])('a stall of the caller of %i ms counts no check twice', (stallMs) =>
		runCluster({ network: { delayMs: 1 } }, async (cluster) => {
			const [a] = await startCounters(cluster, ['a', 'b', 'c'], PATIENT);
			const counts = addToEach(a, 1);
			await cluster.sleep(0.5);
			cluster.pause('a');
			await cluster.sleep(stallMs);
			cluster.resume('a');
			expect(await counts).toEqual(each(1));
		}),
	);

	it.each([0.25, 10])(
		'a caller that waits out a pause sees the hits counted elsewhere, at a delay of %d ms',
		(delayMs) =>
			runCluster({ network: { delayMs } }, async (cluster) => {
				const [a, , c] = await startCounters(cluster, ['a', 'b', 'c'], PATIENT);
				const keys = KEYS.filter((key) => holdersOf(key)[0] === 'b');
				// A stall makes a wait much longer than c.
				const stalled = countsOf(a);
				await cluster.sleep(0.1);
				cluster.pause('a');
				await cluster.sleep(3_000);
				cluster.resume('a');
				await stalled;
				await cluster.sleep(200);
				cluster.pause('b');
				const waiting = addToEach(a, 1, keys);
				// These hits need more copies than may be in flight.
				for (let i = 0; i < 40; i++) {
					await addToEach(c, 1, keys);
					await cluster.sleep(60);
				}
				cluster.resume('b');
				expect(await waiting).toEqual(each(41, keys));
				expect(elsewhere(cluster, 'a')).toBe(0);
			}),
	);

	it('the checks that wait for a holder go to the next one in their order', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startCounters(cluster, ['a', 'b', 'c']);
			cluster.pause('b');
			const rounds: Promise<number[]>[] = [];
			for (let i = 0; i < 5; i++) {
				rounds.push(addToEach(a, 1));
				await cluster.sleep(100);
			}
			expect(await Promise.all(rounds)).toEqual([1, 2, 3, 4, 5].map((count) => each(count)));
		}));
});

it('a check waits 10 s at most for all its holders together', () =>
	runCluster({}, async (cluster) => {
		const [a] = await startCounters(cluster, ['a', 'b', 'c'], PATIENT);
		// A stall of `a` raises its recent delay, so that it would wait long for each holder.
		const stalled = addToEach(a, 1);
		await cluster.sleep(0.01);
		cluster.pause('a');
		await cluster.sleep(9_000);
		cluster.resume('a');
		await stalled;
		await cluster.sleep(500);
		for (const name of ['b', 'c']) cluster.pause(name);
		const key = KEYS.find((each) => !holdersOf(each).includes('a'))!;
		const ms = await timed(cluster, addToEach(a, 1, [key]));
		expect(ms).toBeGreaterThan(9_000);
		expect(ms).toBeLessThanOrEqual(10_001);
	}));

it('a check that has less than a second left is counted locally, and does not ask the next holder', () =>
	runCluster({}, async (cluster) => {
		const [a] = await startCounters(cluster, ['a', 'b', 'c'], PATIENT);
		const key = KEYS.find((each) => `${holdersOf(each)}` === 'b,c')!;
		cluster.pause('b');
		const check = addToEach(a, 1, [key]);
		await cluster.sleep(1);
		cluster.pause('a');
		await cluster.sleep(9_500);
		cluster.resume('a');
		await check;
		expect(statusOf(cluster, 'a').checks).toEqual({ first: 0, second: 0, local: 1 });
	}));

it('a check leaves a silent holder in time for the next one to count it', () =>
	runCluster({}, async (cluster) => {
		const [a] = await startCounters(cluster, ['a', 'b', 'c'], PATIENT);
		await addToEach(a, 1);
		for (const name of ['b', 'c']) cluster.link('a', name, { delayMs: 700 });
		const stop = keepChecking(cluster, 'a');
		await cluster.sleep(8_000);
		stop();
		await cluster.sleep(1_500);
		cluster.pause('b');
		expect(await addToEach(a, 1)).toEqual(each(2));
	}));

slowIt('a pause among busy processes counts each check once, although only one caller has given up', async () => {
	/** Resolves to the number of callers that have given up, which depends on the phases of their turns. */
	async function pauseHolder(cluster: TestCluster): Promise<number> {
		const [a, , c] = await startCounters(cluster, ['a', 'b', 'c'], PATIENT);
		for (const { name } of cluster.nodes) {
			cluster.busy(name, { turnMs: 40 });
			keepChecking(cluster, name);
		}
		await cluster.sleep(2_000);
		// A stall makes c wait much longer than a.
		(cluster as SimCluster).process('c').loop.block(600);
		await cluster.sleep(600);
		cluster.pause('b');
		const counts = burst([a, c]);
		const before = [elsewhere(cluster, 'a'), elsewhere(cluster, 'c')];
		await cluster.until(() => elsewhere(cluster, 'a') > before[0]! || elsewhere(cluster, 'c') > before[1]!);
		cluster.resume('b');
		expect(await counts).toEqual(KEYS.map(() => [1, 2]));
		return ['a', 'c'].filter((name, at) => elsewhere(cluster, name) > before[at]!).length;
	}
	const givenUp: number[] = [];
	for (const seed of [1, 2, 3, 4]) givenUp.push(await runCluster({ seed }, pauseHolder));
	expect(givenUp).toContain(1);
});

describe('a holder behind a broken link', () => {
	slowIt('is skipped, reported after a minute, and asked again when the link works', async () => {
		const warnings: string[] = [];
		const onWarning = ({ node, code, message }: Record<'node' | 'code' | 'message', string>): void => {
			if (code === 'MESH_COUNTERS_UNREACHABLE') warnings.push(`${node}: ${message}`);
		};
		await runCluster({ onWarning }, async (cluster) => {
			const [a] = await startCounters(cluster, ['a', 'b', 'c']);
			const heal = cluster.partition('a', 'b');
			await addToEach(a, 1);
			const skipped = statusOf(cluster, 'a').checks.second;
			await cluster.sleep(59_000);
			expect(await timed(cluster, addToEach(a, 1))).toBeLessThan(10);
			expect([statusOf(cluster, 'a').checks.second, warnings]).toEqual([2 * skipped, []]);
			await cluster.sleep(1_500);
			expect(warnings).toEqual([
				expect.stringMatching(/^a: b is alive, but has answered no check of the counters "login"/),
			]);
			heal();
			await cluster.sleep(90_000);
			await addToEach(a, 1);
			expect([statusOf(cluster, 'a').checks.second, warnings.length]).toEqual([2 * skipped, 1]);
		});
	});

	it('leaves no timer behind in a process that leaves', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startCounters(cluster, ['a', 'b', 'c']);
			cluster.partition('a', 'b');
			await addToEach(a, 1);
			await cluster.node('a').leave();
			await cluster.sleep(1);
			expect((cluster as SimCluster).process('a').loop.activeTimers).toBe(0);
		}));
});

describe('a late reply', () => {
	it('does not lengthen the wait in the next stall of its holder', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startCounters(cluster, ['a', 'b', 'c']);
			const waits: number[] = [];
			for (let stall = 0; stall < 4; stall++) {
				cluster.pause('b');
				const resumed = cluster.sleep(3_000).then(() => cluster.resume('b'));
				waits.push(await timed(cluster, addToEach(a, 1)));
				await resumed;
				await cluster.sleep(1_000);
			}
			expect(Math.max(...waits)).toBeLessThan(300);
		}));

	const LATE = [
		['hits', [1, 1]],
		['refunds', [-1, -1, -1]],
		['more refunds than hits', [-2, -9]],
		['hits and their refunds', [1, -1, -1, 1, -1, -1]],
	] as const;
	const CASES = LATE.flatMap(([what, amounts]) => [3, 4, 7].map((count) => [what, count, amounts] as const));

	it.each(CASES)('takes back %s, from a count of %i', (_, count, amounts) =>
		runCluster({}, async (cluster) => {
			const [a, , c] = await startCounters(cluster, ['a', 'b', 'c']);
			await addToEach(a, count);
			await cluster.sleep(100);
			cluster.pause('b');
			let right: number = count;
			for (const amount of amounts) {
				void addToEach(a, amount);
				right = Math.max(0, right + amount);
				await cluster.sleep(10);
			}
			await cluster.sleep(500);
			await addToEach(a, 1);
			cluster.resume('b');
			await cluster.sleep(3_000);
			expect(await countsOf(c)).toEqual(each(right + 1));
		}),
	);
});
