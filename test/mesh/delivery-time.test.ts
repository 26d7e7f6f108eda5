// How long subscribers may run in one turn of the event loop.

import { expect, it } from 'vitest';
import { runCluster } from '../../src/testing/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { startNodes } from '../support/simulated.ts';

const CALL_MS = 10;

it('subscribers get 100 ms of a turn, even if the rest of it takes a second', () =>
	runCluster({}, async (cluster) => {
		const [a] = await startNodes(cluster, ['a']);
		const { loop } = (cluster as SimCluster).process('a');
		let calls = 0;
		let callsOfFirstTurn = 0;
		a.subscribe('t', () => {
			if (calls++ === 0) loop.run('io', () => (callsOfFirstTurn = calls));
			loop.block(CALL_MS);
		});
		cluster.busy('a', { turnMs: 1_000 });
		for (let i = 0; i < 100; i++) void a.send('a', 't');
		expect(await cluster.until(() => callsOfFirstTurn)).toBe(100 / CALL_MS);
	}));
