// Joins, address changes and crashes over UDP only, with eight agents and one static seed.

import { afterAll, beforeAll, expect, it } from 'vitest';
import { until } from '../support/until.ts';
import { Cluster, DEAD_MS, figure, fingerprintOf, SOON_MS } from './support/cluster.ts';
import { describeInNamespaces } from './support/describe.ts';

describeInNamespaces('eight agents with one static seed and without TCP', () => {
	let cluster: Cluster;

	beforeAll(async () => {
		const begunAt = Date.now();
		cluster = await Cluster.start({ hosts: 10, agents: 8, env: { LONGBOW_GOSSIP_STREAMS: 'false' } });
		figure(`8 agents: started, and all views complete, in ${Date.now() - begunAt} ms`);
	});
	afterAll(() => cluster?.close());

	const addresses = async (): Promise<string[]> => {
		const pages = await Promise.all(cluster.agents.map((agent) => cluster.members(agent)));
		return pages.map((members) => members.map(({ ID, Addr, Status }) => `${ID} ${Addr} ${Status}`).join(', '));
	};

	it('converge on the same members and ring', async () => {
		expect(await cluster.agree()).toBe(fingerprintOf(cluster.agents.map(({ name }) => name)));
		const expected = cluster.agents.map(({ name, gossip }) => `${name} ${gossip} 0`).join(', ');
		const all = async () => (await addresses()).every((view) => view === expected);
		await until('all are alive in every view', all, SOON_MS);
	});

	it('admit a ninth agent', async () => {
		const ninth = await cluster.startAgent(8);
		await cluster.isWhole(SOON_MS);
		const last = Math.max(...cluster.stepsSince(0).map(({ at }) => at));
		figure(
			`a ninth agent and eight others know each other ${Math.max(0, last - ninth.readyAt)} ms after it began listening`,
		);
		await cluster.agree();
	});

	it('replace the address of an agent that restarts on another host', async () => {
		await cluster.kill(cluster.agents[7]!);
		const moved = await cluster.startAgent(9, { name: 'a8' });
		const expected = cluster.agents.map(({ name, gossip }) => `${name} ${gossip} 0`).join(', ');
		const all = async () => (await addresses()).every((view) => view === expected);
		await until('a8 at its new address in every view', all, SOON_MS);
		figure(
			`an agent at another address is alive there for all ${Date.now() - moved.readyAt} ms after it began listening`,
		);
		await cluster.agree();
	});

	it('survive the death of the seed, and admit a new agent through another member', async () => {
		const [seed, ...others] = cluster.agents;
		const killedAt = Date.now();
		await cluster.kill(seed!);
		await until('the seed is dead for all', () => others.every((agent) => `${agent.those('dead')}` === 'a1'), DEAD_MS);
		const deaths = cluster.deathsSince(killedAt);
		expect(new Set(deaths.map(({ member }) => member))).toEqual(new Set(['a1']));
		figure(`a dead seed is dead for all after ${deaths.at(-1)!.at - killedAt} ms`);

		const newcomer = await cluster.startAgent(7, { name: 'newcomer', seed: 1 });
		await cluster.allSeeAlive(others.concat(newcomer), SOON_MS);
		expect(await cluster.agree()).toBe(fingerprintOf(cluster.agents.map(({ name }) => name)));
	});
});
