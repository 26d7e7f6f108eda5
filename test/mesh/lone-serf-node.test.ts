// The events of a node that is alone in a Serf cluster, where nobody takes its gossip.

import { expect, it } from 'vitest';
import { runCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';

it('delivers more events than its gossip queue holds, and can ask the first newcomer at once', () =>
	runCluster({}, async (cluster) => {
		const [a] = await startNodes(cluster, ['a'], { compat: 'serf' });
		const sent = Array.from({ length: 2_500 }, (_, index) => index);
		const received: number[] = [];
		a.subscribe('evict', (message) => received.push(message.json()));
		for (const event of sent) await a.publish('evict', event);
		expect(received).toEqual(sent);

		await cluster.start({ name: 'b', compat: 'serf' }, (mesh) => mesh.handle('ask', () => 'answer'));
		await cluster.until(() => a.member('b'));
		expect((await a.request('b', 'ask')).text()).toBe('answer');
	}));

it('gossips the latest events from before its join', () =>
	runCluster({}, async (cluster) => {
		const [a] = await startNodes(cluster, ['a'], { compat: 'serf' });
		const received = new Set<number>();
		a.subscribe('evict', (message) => received.add(message.json()));
		const b = await cluster.start({ name: 'b', compat: 'serf', streams: false, seeds: [] });
		for (let event = 0; event < 700; event++) await b.publish('evict', event);
		await b.join(['a']);
		await cluster.sleep(30_000);
		expect(Array.from({ length: 500 }, (_, index) => 200 + index).filter((each) => !received.has(each))).toEqual([]);
	}));
