// A displaced node leaves silently, because its name belongs to another process.

import { expect, it } from 'vitest';
import { runCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';

it('the leave of a displaced node is not announced, and the holder of its name stays a member', () =>
	runCluster({}, async (cluster) => {
		const [api, old] = await startNodes(cluster, ['api', 'worker']);
		await cluster.sleep(5_000);
		const holder = await cluster.start({ name: 'worker', alias: 'new-worker' });
		await cluster.until(() => !old.readiness.ready && holder.readiness.ready);
		const left: string[] = [];
		api.on('leave', ({ name }) => left.push(name));
		expect(await old.leave()).toMatchObject({ told: 0, of: 0 });
		await cluster.sleep(1_000);
		expect(left).toEqual([]);
		expect(api.member('worker')).toMatchObject({ state: 'alive', address: holder.address });
	}));
