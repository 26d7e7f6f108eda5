// A displaced node takes its name back when the holder has crashed, whether or not the members knew of the holder.

import { expect, it } from 'vitest';
import { runCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';

it.each([5_000, 5_100, 5_200])('a holder that starts at %i ms and crashes as soon as it has won', (startMs) =>
	runCluster({ onWarning: () => undefined }, async (cluster) => {
		const [api, old] = await startNodes(cluster, ['api', 'worker']);
		await cluster.sleep(startMs);
		await cluster.start({ name: 'worker', alias: 'new-worker', seeds: [old.address.host] });
		await cluster.until(() => !old.readiness.ready);
		cluster.kill('new-worker');
		await cluster.until(() => old.readiness.ready, { timeoutMs: 10_000 });
		await cluster.sleep(1_000);
		expect(api.member('worker')).toMatchObject({ state: 'alive', address: old.address });
	}),
);
