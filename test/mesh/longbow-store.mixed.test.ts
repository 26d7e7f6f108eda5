// The hand-over of examples/longbow-store.ts in simulated time.

import { describe, expect, it } from 'vitest';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { type SimulatedStore, startSimulatedStore } from '../support/simulated-store.ts';
import { slowIt } from '../support/slow.ts';

type Test = (cluster: TestCluster, a: SimulatedStore, peers: SimulatedStore[]) => Promise<void>;

/** Runs a test with the store `a` and its peers. */
function withStores(peerNames: readonly string[], test: Test): Promise<void> {
	return runCluster({ onWarning: () => undefined }, async (cluster) => {
		const a = await startSimulatedStore(cluster, 'a');
		const peers = [];
		for (const name of peerNames) peers.push(await startSimulatedStore(cluster, name));
		await cluster.until(() => cluster.nodes.every(({ members }) => members.length === peers.length + 1));
		await test(cluster, a, peers);
	});
}

/** Gives `a` keys that it owns, and returns them. */
function fill({ entries, ownerOf }: SimulatedStore, count: number, value: string): string[] {
	for (let i = 0; entries.size < count; i++) {
		const key = `key-${i}`;
		if (ownerOf(key) === 'a') entries.set(key, { key, value, writtenAt: 1 });
	}
	return [...entries.keys()];
}

async function expectHandOver(a: SimulatedStore, peers: readonly SimulatedStore[]): Promise<void> {
	const keys = [...a.entries.keys()];
	const exitCode = await a.stop();
	const lost = keys.filter((key) => !peers.some(({ entries }) => entries.has(key)));
	expect({ exitCode, lost: lost.length }).toEqual({ exitCode: 0, lost: 0 });
}

function handOverOnLink(count: number, value: string, bytesPerSecond: number): Promise<void> {
	return withStores(['b'], async (cluster, a, peers) => {
		fill(a, count, value);
		cluster.link('a', 'b', { bytesPerSecond });
		await expectHandOver(a, peers);
		expect(a.log, 'no move is retried').toEqual([]);
	});
}

function handOverWithDelay(count: number): Promise<void> {
	return withStores(['b'], async (cluster, a, peers) => {
		fill(a, count, 'x'.repeat(30));
		cluster.link('a', 'b', { delayMs: 20 });
		await expectHandOver(a, peers);
	});
}

describe('the example store at its stop', () => {
	slowIt('hands over more data than a send queue holds', () => handOverOnLink(48, 'x'.repeat(1e6), 4e6));

	slowIt('counts the bytes of a value as they are sent', () => handOverOnLink(48, '\0'.repeat(170_000), 4e6));

	slowIt('hands over values that are larger than a batch', () => handOverOnLink(3, 'x'.repeat(8e6), 4e6));

	it('hands over on a link that needs 10 s for a batch', () => handOverOnLink(60, 'x'.repeat(1e5), 4e5));

	slowIt('hands over 70 MB although all processes are busy', () => {
		const names = ['b', 'c', 'd', 'e'];
		return withStores(names, async (cluster, a, peers) => {
			fill(a, 700, 'x'.repeat(1e5));
			cluster.link('a', names, { bytesPerSecond: 125e6 });
			for (const { name } of cluster.nodes) cluster.busy(name, { turnMs: 200 });
			await cluster.sleep(5_000);
			await expectHandOver(a, peers);
		});
	});

	it('does not repeat the moves in flight when another member rejects its own', () =>
		withStores(['b'], async (cluster, a, peers) => {
			const withoutHandler = await cluster.start({ name: 'c' });
			await cluster.node('a').ready({ members: 3 });
			fill(a, 40, 'x'.repeat(1e5));
			cluster.link('a', 'b', { bytesPerSecond: 5e5 });
			await Promise.all([expectHandOver(a, peers), cluster.sleep(3_000).then(() => withoutHandler.leave())]);
		}));

	slowIt('hands over the other keys when one member keeps rejecting more than a batch', () =>
		withStores(['b'], async (cluster, a, peers) => {
			await cluster.start({ name: 'c' });
			await cluster.node('a').ready({ members: 3 });
			fill(a, 12, 'x'.repeat(2e6));
			cluster.link('a', 'c', { bytesPerSecond: 4e6 });
			expect(await a.stop()).toBe(1);
			expect(new Set([...a.entries.keys()].map(peers[0]!.ownerOf))).toEqual(new Set(['c']));
		}),
	);

	it('sends the remaining keys elsewhere when the host of a new owner fails', () =>
		withStores(['b', 'c'], async (cluster, a, peers) => {
			fill(a, 1_000, 'x'.repeat(1_000));
			cluster.link('a', ['b', 'c'], { bytesPerSecond: 5e5 });
			await Promise.all([expectHandOver(a, peers), cluster.sleep(500).then(() => cluster.vanish('c'))]);
		}));

	slowIt('hands over a million keys to a member that is 40 ms away and back', { timeout: 300_000 }, () =>
		handOverWithDelay(1_000_000),
	);

	it('hands over more keys than single requests could to a distant member', () => handOverWithDelay(50_000));

	it('has 10,000 small entries in flight, so that no turn of the event loop is long', () =>
		withStores(['b'], async (cluster, a, peers) => {
			fill(a, 25_000, 'x');
			cluster.link('a', 'b', { delayMs: 30 });
			const { entries } = peers[0]!;
			const stopped = a.stop();
			let mostUnconfirmed = 0;
			while (a.entries.size > 0) {
				mostUnconfirmed = Math.max(mostUnconfirmed, a.entries.size + entries.size - 25_000);
				await cluster.sleep(10);
			}
			await stopped;
			expect(mostUnconfirmed).toBe(10_000);
		}));

	slowIt('hands over a value that fills a message, together with small ones', () =>
		withStores(['b'], async (_, a, peers) => {
			const key = fill(a, 250, 'x').at(-1)!;
			const rest = 8 * 1024 * 1024 - JSON.stringify({ key, value: '', writtenAt: 1 }).length;
			a.entries.set(key, { key, value: 'x'.repeat(rest), writtenAt: 1 });
			await expectHandOver(a, peers);
		}),
	);

	it('hands over to a member that takes only single entries, and at first none', () =>
		withStores([], async (cluster, a) => {
			const keys = fill(a, 250, 'x');
			const received: string[] = [];
			await cluster.start({ name: 'b' }, async (mesh, { sleep }) => {
				await sleep(10_000);
				mesh.handle('put', (message) => void received.push(message.json<{ key: string }>().key));
			});
			await cluster.node('a').ready({ members: 2 });
			expect(await a.stop()).toBe(0);
			expect(received.sort()).toEqual(keys.sort());
		}));

	it('passes on an entry that a member with an outdated ring has sent to it', () =>
		withStores(['b'], async (cluster, a, peers) => {
			const key = fill(a, 1, 'old')[0]!;
			await cluster.sleep(1_000);
			await cluster.node('a').request('b', 'put', { key, value: 'new', writtenAt: 2 });
			await cluster.until(() => peers[0]!.entries.size === 0);
			expect(await a.get(key)).toBe('200 new');
		}));

	it('keeps an entry that is written again while it moves', () =>
		withStores(['b'], async (cluster, a, peers) => {
			const key = fill(a, 1, 'old')[0]!;
			cluster.link('a', 'b', { delayMs: 30 });
			await cluster.node('a').setWeight(0);
			await cluster.until(() => peers[0]!.entries.has(key));
			await cluster.node('a').request('a', 'put', { key, value: 'new', writtenAt: 2 });
			await expectHandOver(a, peers);
			expect(await peers[0]!.get(key)).toBe('200 new');
		}));

	it('exits with 1 if keys remain after closeMs', () =>
		withStores(['b'], async (cluster, a) => {
			fill(a, 40, 'x'.repeat(1e5));
			cluster.link('a', 'b', { bytesPerSecond: 1e5 });
			expect(await a.stop()).toBe(1);
		}));
});
