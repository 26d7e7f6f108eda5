// After a stall, a node starts the requests that have waited, except those that their callers have withdrawn.

import { describe, expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { startNodes } from '../support/simulated.ts';

/** `runs` has the data of each message and request that the owner gets. */
async function startOwner(cluster: TestCluster, carrier = 'packets'): Promise<{ caller: Mesh; runs: string[] }> {
	const [caller, owner] = await startNodes(cluster, ['caller', 'owner', 'c']);
	const runs: string[] = [];
	owner.handle('work', (message) => void runs.push(message.text()));
	owner.subscribe('note', (message) => runs.push(message.text()));
	await cluster.sleep(6_000);
	await caller.send('owner', 'warm-up', carrier === 'a link' ? 'x'.repeat(50_000) : '');
	await cluster.sleep(100);
	return { caller, runs };
}

async function withdraw(caller: Mesh): Promise<void> {
	await expect(caller.request('owner', 'work', 'withdrawn', { timeoutMs: 50 })).rejects.toThrow();
}

async function resumeAfter(cluster: TestCluster, ms: number): Promise<void> {
	await cluster.sleep(ms);
	cluster.resume('owner');
	await cluster.sleep(1_000);
}

it.each([1, 2, 3])('a paused owner does not undo the writes that its successor has acknowledged, seed %i', (seed) =>
	runCluster({ seed }, async (cluster) => {
		const writes: string[] = [];
		for (const mesh of await startNodes(cluster, ['a', 'b', 'c']))
			mesh.handle('set', (message) => void writes.push(message.text()));
		const caller = await cluster.start({ name: 'caller', weight: 0 });
		await cluster.sleep(6_000);
		const [{ name }] = caller.route('key');
		await caller.request(name, 'set', 'initial');
		cluster.pause(name);
		for (const value of ['old', 'new']) await caller.requestByKey('key', 'set', value);
		await cluster.sleep(500);
		cluster.resume(name);
		await cluster.sleep(2_000);
		expect(writes).toEqual(['initial', 'old', 'new']);
	}),
);

describe.each(['packets', 'a link'])('in %s', (carrier) => {
	// The machine notices a stall at its first timer or packet, which depends on the phase of its probes.
	it.each([450, 500, 550, 600, 2_000])('a withdrawn request does not start after a pause of %i ms', (ms) =>
		runCluster({}, async (cluster) => {
			const { caller, runs } = await startOwner(cluster, carrier);
			cluster.pause('owner');
			await withdraw(caller);
			await resumeAfter(cluster, ms - 50);
			expect(runs).toEqual([]);
		}),
	);

	it('withdrawn requests do not start behind messages', () =>
		runCluster({}, async (cluster) => {
			const { caller, runs } = await startOwner(cluster, carrier);
			cluster.pause('owner');
			const valid: Promise<unknown>[] = [];
			for (const round of [1, 2]) {
				valid.push(caller.send('owner', 'note', `message ${round}`));
				await withdraw(caller);
			}
			valid.push(caller.request('owner', 'work', 'request'));
			await resumeAfter(cluster, 500);
			await Promise.all(valid);
			expect(runs).toEqual(['message 1', 'message 2', 'request']);
		}));

	it('withdrawn requests do not start between valid ones', () =>
		runCluster({}, async (cluster) => {
			const { caller, runs } = await startOwner(cluster, carrier);
			cluster.pause('owner');
			const valid = [];
			for (const data of 'abc') {
				valid.push(caller.request('owner', 'work', data));
				const controller = new AbortController();
				caller.request('owner', 'work', 'withdrawn', { signal: controller.signal }).catch(() => undefined);
				await cluster.sleep(50);
				controller.abort();
			}
			await resumeAfter(cluster, 500);
			await Promise.all(valid);
			expect(runs).toEqual([...'abc']);
		}));

	it('valid requests of a distant caller start together, after one poll', () =>
		runCluster({}, async (cluster) => {
			const { caller, runs } = await startOwner(cluster, carrier);
			cluster.link('caller', 'owner', { delayMs: 10 });
			cluster.pause('owner');
			void caller.send('owner', 'other');
			const all = Array.from({ length: 50 }, (_, index) => `${index}`);
			const replies = Promise.all(all.map((data) => caller.request('owner', 'work', data)));
			await cluster.sleep(500);
			cluster.resume('owner');
			const resumedAt = cluster.now;
			await replies;
			expect(runs).toEqual(all);
			expect(cluster.now - resumedAt).toBeLessThan(60);
		}));
});

it('a withdrawal counts if the stall comes between the reading of its request and the start', () =>
	runCluster({}, async (cluster) => {
		const { caller, runs } = await startOwner(cluster, 'a link');
		const { loop } = (cluster as SimCluster).process('owner');
		cluster.node('owner').subscribe('slow', () => loop.block(1_000));
		void caller.send('owner', 'slow');
		await withdraw(caller);
		await cluster.sleep(3_000);
		expect(runs).toEqual([]);
	}));

it('a withdrawal counts behind more packets than one turn reads', () =>
	runCluster({}, async (cluster) => {
		const { caller, runs } = await startOwner(cluster);
		const others = await Promise.all(Array.from({ length: 30 }, (_, index) => cluster.start({ name: `n${index}` })));
		await cluster.sleep(6_000);
		cluster.busy('owner', { turnMs: 5 });
		cluster.pause('owner');
		const withdrawn = withdraw(caller);
		for (let round = 0; round < 4; round++) {
			await cluster.sleep(5);
			for (const mesh of others) void mesh.send('owner', 'other');
		}
		await withdrawn;
		await resumeAfter(cluster, 500);
		expect(runs).toEqual([]);
	}));

it('requests from a pause start after 200 ms if their caller no longer answers', () =>
	runCluster({}, async (cluster) => {
		const { caller, runs } = await startOwner(cluster);
		cluster.pause('owner');
		void caller.send('owner', 'other');
		for (const data of 'ab') caller.request('owner', 'work', data).catch(() => undefined);
		await cluster.sleep(500);
		cluster.pause('caller');
		cluster.resume('owner');
		await cluster.sleep(201);
		expect(runs).toEqual([...'ab']);
	}));

it.each([300, 450])('a member whose turns begin to take %i ms still answers in about one turn', (turnMs) =>
	runCluster({}, async (cluster) => {
		const { caller } = await startOwner(cluster);
		cluster.busy('owner', { turnMs });
		const startedAt = cluster.now;
		for (let count = 0; count < 20; count++) await caller.request('owner', 'work', '', { timeoutMs: 2.5 * turnMs });
		expect((cluster.now - startedAt) / 20).toBeLessThan(1.3 * turnMs);
	}),
);
