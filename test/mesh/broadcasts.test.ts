// The broadcasts of a delegate travel on channels.

import { expect, it } from 'vitest';
import { utf8 } from '../../src/base/index.ts';
import type { Delegate, DelegateHost } from '../../src/mesh/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { numberedTexts, TextDelegate } from '../support/delegates.ts';
import { converged } from '../support/simulated.ts';

async function three(cluster: TestCluster) {
	const [a, b, c] = [new TextDelegate(), new TextDelegate(), new TextDelegate()];
	for (const [name, delegate] of Object.entries({ a, b, c })) await cluster.start({ name, delegate });
	await converged(cluster);
	return { a, b, c };
}

it.each([1, 2, 3])('they arrive once and in order although packets are lost (seed %i)', (seed) =>
	runCluster({ seed }, async (cluster) => {
		const { a, b, c } = await three(cluster);
		cluster.link('a', ['b', 'c'], { loss: 0.1, tcp: false });
		const texts = numberedTexts(500, 100);
		a.broadcast(...texts);
		await cluster.until(() => cluster.node('a').status.counters.messages.delivered === 2 * texts.length);
		expect([a.received, b.received, c.received]).toEqual([[], texts, texts]);
	}),
);

it('they pass messages that wait for slow subscribers', () =>
	runCluster({}, async (cluster) => {
		const { a, b } = await three(cluster);
		cluster.node('b').subscribe('work', () => new Promise(() => undefined));
		for (let i = 0; i < 1_100; i++) void cluster.node('a').publish('work');
		a.broadcast('urgent');
		await cluster.until(() => b.received.length === 1, { timeoutMs: 200 });
	}));

it('broadcast throws MESH_BUSY when all queues are full, and each accepted one arrives', () =>
	runCluster({}, async (cluster) => {
		const { a, b } = await three(cluster);
		const texts = numberedTexts(20_000, 1_300);
		let accepted = 0;
		expect(() => {
			for (; accepted < texts.length; accepted++) a.broadcast(texts[accepted]!);
		}).toThrow(expect.objectContaining({ code: 'MESH_BUSY' }));
		await cluster.until(() => cluster.node('a').status.sizes.queuedMessages === 0);
		expect(b.received).toEqual(texts.slice(0, accepted));
	}));

it('one from `leaving` arrives before the leave, also if it must be repeated', () =>
	runCluster({}, async (cluster) => {
		const { a, b, c } = await three(cluster);
		a.lastText = 'bye';
		const heal = cluster.partition('a', 'b');
		const left = cluster.node('a').leave();
		await cluster.sleep(50);
		heal();
		await left;
		expect([b.received, c.received]).toEqual([['bye'], ['bye']]);
	}));

it('one from `leaving` delays the leave by at most 500 ms', () =>
	runCluster({}, async (cluster) => {
		const { a } = await three(cluster);
		a.lastText = 'bye';
		cluster.pause('b');
		const startedAt = cluster.now;
		void cluster.node('a').leave();
		await cluster.until(() => cluster.node('c').member('a')?.state === 'left');
		expect(cluster.now - startedAt).toBeLessThan(550);
	}));

it('one from `remoteState` reaches the members of that state once', () =>
	runCluster({}, async (cluster) => {
		const a = Object.assign(new TextDelegate(), { localState: () => Uint8Array.of(1) });
		await cluster.start({ name: 'a', delegate: a });
		let host: DelegateHost | undefined;
		let count = 0;
		const delegate: Delegate = {
			attach: (given) => {
				host = given;
			},
			remoteState: () => host!.broadcast(utf8(`${count++}`)),
		};
		await cluster.start({ name: 'b', delegate });
		await cluster.sleep(5_000);
		expect(count).toBeGreaterThan(0);
		expect(a.received).toEqual(numberedTexts(count));
	}));
