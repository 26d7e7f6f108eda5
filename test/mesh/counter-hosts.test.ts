// Where the keys of counters are held: on hosts with several processes, and if names have different holders.

import { describe, expect, it } from 'vitest';
import { createCounters } from '../../src/rate-limit/index.ts';
import { slotOf } from '../../src/rate-limit/keys.ts';
import { Placement } from '../../src/rate-limit/placement.ts';
import { SharedRing } from '../../src/rate-limit/shared-ring.ts';
import { createHashRing } from '../../src/ring/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { addToEach, countsOf, each, KEYS, startCounters, statusOf, timed } from '../support/counters.ts';

const WEST = ['w1', 'w2', 'w3'];

async function startWorkers(cluster: TestCluster, names: readonly string[], ip: string): Promise<void> {
	for (const [at, name] of names.entries()) await startCounters(cluster, [name], { ip, port: 7_000 + at }, 0);
	await cluster.sleep(1_500);
}

const heldKeys = (cluster: TestCluster): number =>
	cluster.nodes.reduce((sum, { name }) => sum + statusOf(cluster, name).keys, 0);

describe('a host with several processes', () => {
	it('takes no count with it, neither before nor after they are declared dead', () =>
		runCluster({}, async (cluster) => {
			await startWorkers(cluster, WEST, '10.0.0.1');
			await startWorkers(cluster, ['e1', 'e2'], '10.0.0.2');
			const [e1, e2] = ['e1', 'e2'].map((name) => createCounters(cluster.node(name), 'login'));
			await addToEach(e1!, 5);
			await cluster.sleep(100);
			for (const name of WEST) cluster.vanish(name);
			const counts = addToEach(e1!, 1);
			expect(await timed(cluster, counts)).toBeLessThanOrEqual(600);
			expect([await counts, await addToEach(e2!, 1)]).toEqual([each(6), each(7)]);
			await cluster.until(() => statusOf(cluster, 'e2').holders.length === 2);
			expect(await countsOf(e2!)).toEqual(each(7));
		}));

	it('costs a check one wait once they are suspect, because only the first holder is then asked', () =>
		runCluster({}, async (cluster) => {
			const all = [...WEST, 'e1', 'e2'];
			await startWorkers(cluster, WEST, '10.0.0.1');
			await startWorkers(cluster, ['e1', 'e2'], '10.0.0.2');
			const ring = createHashRing();
			for (const name of all) ring.add(name);
			const key = KEYS.find((each) => ring.owners(slotOf(each), 2).every((name) => WEST.includes(name)))!;
			const e1 = createCounters(cluster.node('e1'), 'login');
			await addToEach(e1, 5, [key]);
			await cluster.sleep(100);
			for (const name of WEST) cluster.vanish(name);
			await cluster.until(() => WEST.every((name) => cluster.node('e1').member(name)?.state === 'suspect'));
			const counts = addToEach(e1, 1, [key]);
			expect(await timed(cluster, counts)).toBeLessThan(300);
			expect(await counts).toEqual([6]);
		}));

	it('causes a third copy only of the keys that it holds twice, and only while there is another host', () =>
		runCluster({}, async (cluster) => {
			await startWorkers(cluster, WEST, '10.0.0.1');
			await addToEach(createCounters(cluster.node('w1'), 'login'), 1);
			await cluster.sleep(100);
			expect(heldKeys(cluster)).toBe(2 * KEYS.length);
			await startWorkers(cluster, ['e1'], '10.0.0.2');
			await cluster.sleep(11_000);
			const ring = createHashRing();
			for (const name of [...WEST, 'e1']) ring.add(name);
			const onlyWest = KEYS.filter((key) => !ring.owners(slotOf(key), 2).includes('e1'));
			expect([statusOf(cluster, 'e1').keys, heldKeys(cluster)]).toEqual([
				KEYS.length,
				2 * KEYS.length + onlyWest.length,
			]);
		}));
});

describe('the placement of a name', () => {
	const NAMES = Array.from({ length: 30 }, (_, i) => `n${i}`);
	const SLOTS = Array.from({ length: 1_024 }, (_, slot) => slot);

	function placementOf(
		ring: SharedRing,
		members: readonly string[],
		ipOf = (member: string): string => member,
	): Placement {
		const placement = new Placement(ring, ipOf);
		for (const member of members)
			for (const role of ['holds', 'counts'] as const) placement.setRole(role, member, true);
		return placement;
	}

	it.each([1, 2, 3, 12])('with %i holders equals a ring of its own, whatever other names do', (count) => {
		const [shared, own] = [new SharedRing(), createHashRing()];
		const other = placementOf(shared, NAMES);
		const placement = placementOf(shared, NAMES.slice(0, count));
		for (const role of ['holds', 'counts'] as const)
			for (const member of ['n0', 'n20']) other.setRole(role, member, false);
		for (const member of NAMES.slice(0, count)) own.add(member);
		expect(SLOTS.map((slot) => placement.holdersOf(slot))).toEqual(SLOTS.map((slot) => own.owners(slot, 2)));
	});

	it('follows a change of address', () => {
		const ips: Record<string, string> = { n0: '10.0.0.1', n1: '10.0.0.2', n2: '10.0.0.3' };
		const placement = placementOf(new SharedRing(), NAMES.slice(0, 3), (member) => ips[member]!);
		const spares = (): Set<string> => new Set(SLOTS.flatMap((slot) => placement.holdersOf(slot).slice(2)));
		expect(spares()).toEqual(new Set());
		ips.n1 = ips.n0!;
		placement.readAddresses();
		expect(spares()).toEqual(new Set(['n2']));
	});
});

it('a process with a small heap holds fewer keys, and its warning says so', async () => {
	const warnings: string[] = [];
	await runCluster({ onWarning: ({ message }) => warnings.push(message) }, async (cluster) => {
		const mesh = await cluster.start({ name: 'a' });
		Object.assign((cluster as SimCluster).process('a'), { heapLimitBytes: 2 ** 20 });
		const keys = Array.from({ length: 2_500 }, (_, i) => `user:${i}`);
		await addToEach(createCounters(mesh, 'login'), 1, keys);
		expect(statusOf(cluster, 'a')).toMatchObject({ keys: 1_953, evicted: 547 });
	});
	expect(warnings).toEqual([expect.stringMatching(/holds 1,953 keys .* or a larger heap$/)]);
});
