// Former members whose tombstones have expired: their addresses are contacted rarely, and partitions still heal.

import { describe, expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { type NodeOptions, runCluster, type TestCluster } from '../../src/testing/index.ts';
import { casesOfSuite, slowIt } from '../support/slow.ts';

/** Long enough for a death and the removal of its tombstone. */
const EXPIRY_MS = 120_000;
const INTERVAL_MS = 120_000;
/** The period is long, because the tests simulate many minutes. */
const SHOP = { label: 'shop', tombstoneMs: 60_000, protocolPeriodMs: 1_000, seeds: [] };

function inCluster(test: (cluster: TestCluster) => Promise<void>): Promise<void> {
	return runCluster({ timeoutMs: 3_600_000 }, test);
}

function numbered(prefix: string, count: number): string[] {
	return Array.from({ length: count }, (_, i) => `${prefix}${i}`);
}

function isComplete({ nodes }: TestCluster): boolean {
	return nodes.every(({ ring }) => nodes.every(({ name }) => ring.has(name)));
}

/** Starts members that join through the first one, which is then the only seed. */
async function startShop(
	cluster: TestCluster,
	names: readonly string[],
	options: Omit<NodeOptions, 'name'> = {},
): Promise<void> {
	for (const name of names) await cluster.start({ ...SHOP, ...options, name, seeds: [names[0]!] });
	await cluster.until(() => isComplete(cluster));
}

/** Starts a node of another cluster at the address of a member. */
function reuse(cluster: TestCluster, name: string): Promise<Mesh> {
	const ip = cluster.node(name).address.host;
	return cluster.start({ ...SHOP, name: `after-${name}`, label: 'billing', ip });
}

/** The number of messages that each node rejects in the next `ms`. */
async function rejectedIn(cluster: TestCluster, nodes: readonly Mesh[], ms: number): Promise<number[]> {
	const count = ({ status }: Mesh): number => status.counters.rejected['bad-label'] ?? 0;
	const before = nodes.map(count);
	await cluster.sleep(ms);
	return nodes.map((mesh, i) => count(mesh) - before[i]!);
}

describe('the next user of the address of a dead member', () => {
	slowIt.each([
		[1, 1],
		[2, 1],
		[12, 1],
		[3, 10],
	])('gets three messages in two minutes after the tombstone: %i survivors, %i dead', (survivors, count) =>
		inCluster(async (cluster) => {
			const dead = numbered('dead', count);
			await startShop(cluster, [...numbered('n', survivors), ...dead]);
			for (const name of dead) cluster.kill(name);
			await cluster.sleep(2 * EXPIRY_MS);
			const users: Mesh[] = [];
			for (const name of dead) users.push(await reuse(cluster, name));
			expect(await rejectedIn(cluster, users, 2 * INTERVAL_MS)).toEqual(dead.map(() => 6));
		}),
	);

	it.each([1, 2])('is contacted often if it is a seed of %i survivors', (survivors) =>
		inCluster(async (cluster) => {
			await startShop(cluster, ['seed', ...numbered('n', survivors)]);
			cluster.kill('seed');
			await cluster.sleep(EXPIRY_MS);
			const [rejected] = await rejectedIn(cluster, [await reuse(cluster, 'seed')], 10_000);
			expect(rejected).toBeGreaterThan(10);
		}),
	);

	it('is contacted often only for the time of a tombstone if the state directory lists the member', () =>
		inCluster(async (cluster) => {
			await startShop(cluster, ['a', 'b'], { stateDir: 'state' });
			await cluster.node('a').leave();
			cluster.kill('b');
			await cluster.sleep(EXPIRY_MS);
			await cluster.restart('a');
			await cluster.sleep(30_000);
			const user = await reuse(cluster, 'b');
			expect((await rejectedIn(cluster, [user], 10_000))[0]).toBeGreaterThan(10);
			await cluster.sleep(30_000);
			expect(await rejectedIn(cluster, [user], INTERVAL_MS)).toEqual([3]);
		}));
});

it('a node joins the members of its state directory at once, even if it keeps no tombstones', () =>
	inCluster(async (cluster) => {
		await startShop(cluster, ['a', 'b'], { stateDir: 'state', tombstoneMs: 0 });
		await cluster.node('b').leave();
		const b = await cluster.restart('b', { seeds: [] });
		await cluster.until(() => b.ring.has('a'), { timeoutMs: 1_000 });
	}));

describe('a partition without a seed on either side', () => {
	async function partition(cluster: TestCluster, left: readonly string[], right: readonly string[]): Promise<void> {
		await startShop(cluster, ['seed', ...left, ...right]);
		await cluster.node('seed').leave();
		cluster.partition(left, right);
	}

	it.each(
		casesOfSuite([
			[1, 1],
			[1, 3],
			[4, 4],
		]),
	)('heals within seconds while tombstones remain, and later within two minutes: %i and %i members', (left, right) =>
		inCluster(async (cluster) => {
			const sides = [numbered('l', left), numbered('r', right)] as const;
			await partition(cluster, ...sides);
			await cluster.sleep(50_000);
			cluster.heal();
			await cluster.until(() => isComplete(cluster), { timeoutMs: 10_000 });
			cluster.partition(...sides);
			await cluster.sleep(EXPIRY_MS);
			cluster.heal();
			await cluster.until(() => isComplete(cluster), { timeoutMs: INTERVAL_MS + 10_000 });
		}),
	);

	it.each([1, 2, 3])('heals if only one member of three knows the other side: l%i', (known) =>
		inCluster(async (cluster) => {
			await partition(cluster, [`l${known}`], ['r']);
			await cluster.sleep(EXPIRY_MS);
			await cluster.restart('r', { seeds: [] });
			for (const i of [1, 2, 3].filter((each) => each !== known))
				await cluster.start({ ...SHOP, name: `l${i}`, seeds: [`l${known}`] });
			cluster.heal();
			await cluster.until(() => isComplete(cluster), { timeoutMs: 3 * INTERVAL_MS + 10_000 });
		}),
	);
});
