// The broadcasts of a delegate between this build and 0.16.0, which does not read them from a channel.

import { expect, it } from 'vitest';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { releasedStartNode } from '../api/released-node.ts';
import { numberedTexts, TextDelegate } from '../support/delegates.ts';

const startReleased = await releasedStartNode();
const keys = [new Uint8Array(16).fill(1)];
const BUSY = expect.objectContaining({ code: 'MESH_BUSY' });

/** `a` and `b` run this build, and `old` runs the release. */
async function mixed(cluster: TestCluster) {
	const [a, b, old] = [new TextDelegate(), new TextDelegate(), new TextDelegate()];
	const replaced = await cluster.start({ name: 'old', keys });
	await replaced.close();
	const mesh = await startReleased(
		{ ...replaced.options, keys, delegate: old },
		(cluster as SimCluster).process('old'),
	);
	for (const [name, delegate] of Object.entries({ a, b }))
		await cluster.start({ name, keys, delegate, seeds: ['old'] });
	await cluster.until(() => [mesh, cluster.node('a'), cluster.node('b')].every(({ members }) => members.length === 3));
	return { a, b, old };
}

it.each([1, 2, 3])('they arrive once in both directions although packets are lost (seed %i)', (seed) =>
	runCluster({ seed }, async (cluster) => {
		const { a, b, old } = await mixed(cluster);
		cluster.link('old', ['a', 'b'], { loss: 0.02 });
		const texts = numberedTexts(300, 700);
		a.broadcast(...texts.map((text) => `a${text}`));
		old.broadcast(...texts.map((text) => `o${text}`));
		await cluster.sleep(6_000);
		const from = (...senders: string[]): string[] => senders.flatMap((each) => texts.map((text) => each + text)).sort();
		expect([a, b, old].map(({ received }) => received.sort())).toEqual([from('o'), from('a', 'o'), from('a')]);
	}),
);

it('bodies of every size up to the largest arrive once', () =>
	runCluster({}, async (cluster) => {
		const { a, old } = await mixed(cluster);
		const sent: string[] = [];
		expect(() => {
			for (let text = 'x'.repeat(1_300); ; text += 'x') {
				a.broadcast(text);
				old.broadcast(text);
				sent.push(text);
			}
		}).toThrow(RangeError);
		await cluster.sleep(6_000);
		expect([a.received.sort(), old.received.sort()]).toEqual([sent, sent]);
	}));

it('a burst is paced, and one that exceeds the queue throws MESH_BUSY and reaches nobody', () =>
	runCluster({}, async (cluster) => {
		const { a, b, old } = await mixed(cluster);
		const texts = numberedTexts(4_096, 1_000);
		a.broadcast(...texts);
		expect(() => a.broadcast('one too many')).toThrow(BUSY);
		await cluster.sleep(4);
		expect(old.received).toHaveLength(64);
		await cluster.sleep(2_000);
		expect([b.received, old.received.sort()]).toEqual([texts, texts.toSorted()]);
	}));

it.each([100, 900])('one survives an outage of %i ms', (outageMs) =>
	runCluster({}, async (cluster) => {
		const { a, old } = await mixed(cluster);
		const heal = cluster.partition('a', 'old');
		a.broadcast('text');
		await cluster.sleep(outageMs);
		heal();
		await cluster.sleep(150);
		expect(old.received).toEqual(['text']);
	}),
);

it('one from `leaving` survives the loss of its first copy', () =>
	runCluster({}, async (cluster) => {
		const { a, old } = await mixed(cluster);
		await cluster.node('b').leave();
		a.lastText = 'bye';
		const heal = cluster.partition('a', 'old');
		const left = cluster.node('a').leave();
		await cluster.sleep(50);
		heal();
		await left;
		expect(old.received).toEqual(['bye']);
	}));

it('a leave is announced after the queued ones, and after one from `leaving`', () =>
	runCluster({}, async (cluster) => {
		const { a, old } = await mixed(cluster);
		await cluster.node('b').leave();
		const texts = numberedTexts(200, 1_000);
		a.lastText = 'bye';
		a.broadcast(...texts);
		await cluster.node('a').leave();
		expect(old.received.sort()).toEqual([...texts, 'bye'].sort());
	}));

it('one just before `close` is sent', () =>
	runCluster({}, async (cluster) => {
		const { a, b, old } = await mixed(cluster);
		a.broadcast('last');
		await cluster.node('a').close();
		await cluster.sleep(100);
		expect([b.received, old.received]).toEqual([['last'], ['last']]);
	}));
