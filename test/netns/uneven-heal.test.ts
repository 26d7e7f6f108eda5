// A partition whose paths return one by one, beside a real Serf agent.

import { expect, it, onTestFinished } from 'vitest';
import { runInTest } from '../support/run-in-test.ts';
import { until } from '../support/until.ts';
import type { Agent } from './support/agent.ts';
import { Cluster, DEAD_MS } from './support/cluster.ts';
import { describeInNamespaces } from './support/describe.ts';
import { run } from './support/namespaces.ts';

describeInNamespaces('two agents and a Serf agent', () => {
	it('an agent that returns to the other one first does not make it declare Serf dead', async () => {
		const cluster = await Cluster.start({ hosts: 3, agents: 2, env: { LONGBOW_GOSSIP_COMPAT: 'serf' } });
		onTestFinished(() => cluster.close());
		const [staying, returning] = cluster.agents as [Agent, Agent];
		const host = cluster.network.hosts[2]!;
		const serf = ['netns', 'exec', host.namespace, 'serf'];
		runInTest('ip', [...serf, 'agent', '-node=serf', `-bind=${host.address}`, `-join=${staying.gossip}`]);
		const areViewsComplete = (): boolean => cluster.agents.every((agent) => agent.those('alive').length === 2);
		await until('Serf has joined', areViewsComplete);

		await cluster.switchboard.part([returning.host], [staying.host, host]);
		await until('the deaths', () => `${returning.those('dead')} ${staying.those('dead')}` === 'a1,serf a2', DEAD_MS);
		await cluster.switchboard.restore(returning.host, staying.host);
		await until('complete views over one path', areViewsComplete, DEAD_MS);
		await cluster.switchboard.heal();
		await until('Serf lists all as alive', async () => {
			const { members } = JSON.parse(await run('ip', [...serf, 'members', '-status=alive', '-format=json']));
			return members.length === 3;
		});
		expect(cluster.deathsSince(0, [staying]).filter(({ member }) => member === 'serf')).toEqual([]);
	});
});
