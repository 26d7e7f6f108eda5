// Detection of crashed and stuck processes on real kernels: fast with refused connections, otherwise by suspicion
// timeout.

import { once } from 'node:events';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { staysFor } from '../interop/support/quiet.ts';
import { runInTest } from '../support/run-in-test.ts';
import type { Running } from '../support/running.ts';
import { until } from '../support/until.ts';
import type { Agent } from './support/agent.ts';
import { Cluster, DEAD_MS, figure } from './support/cluster.ts';
import { describeInNamespaces } from './support/describe.ts';
import { losePackets, rejectTraffic } from './support/host-faults.ts';
import type { Host } from './support/namespaces.ts';

const SUSPICION_MS = 5_000;
const REFUSED = expect.stringContaining('its host refused TCP to');
/** Long enough for the watches of the newest agent, and for earlier suspicions to end. */
const CALM_MS = 6_000;

/** Fills the accept backlog of the suspended process. */
const FILL_QUEUE = `
	const { connect } = require('node:net')
	for (let i = 0; i < 700; i++) connect(7946, process.argv[1]).on('error', () => undefined)
	setTimeout(() => process.send('full'), 1_000)
`;

describeInNamespaces('failure detection among five agents', () => {
	let cluster: Cluster;

	beforeAll(async () => {
		cluster = await Cluster.start({ hosts: 5 });
	});
	beforeEach(async () => {
		await cluster.isWhole();
		await until(
			'nothing has happened for a while',
			() => cluster.stepsSince(Date.now() - CALM_MS).length === 0,
			30_000,
		);
	});
	afterAll(() => cluster?.close());

	const others = (lost: Agent): readonly Agent[] => cluster.agents.filter((agent) => agent !== lost);

	/** Injects a fault and waits until the agent is dead in all views. `first`: the milliseconds until the first one. */
	async function death(what: string, lost: Agent, lose: () => unknown): Promise<{ first: number; reasons: string[] }> {
		const survivors = others(lost);
		const at = Date.now();
		await lose();
		await until(
			`${lost.name} is dead`,
			() => survivors.every((each) => `${each.those('dead')}` === lost.name),
			DEAD_MS,
		);
		const deaths = cluster.deathsSince(at, survivors);
		const times = deaths.map((step) => step.at - at);
		figure(`${what}: dead in all views after ${Math.max(...times)} ms`);
		return { first: Math.min(...times), reasons: deaths.map(({ reason }) => reason) };
	}

	it('detects kill -9 through refused connections', async () => {
		const lost = cluster.agents[2]!;
		const { reasons } = await death('kill -9', lost, () => cluster.kill(lost));
		expect(reasons).toContainEqual(REFUSED);
		await cluster.startAgent(2);
	});

	it('detects a host failure only after the suspicion timeout', async () => {
		const lost = cluster.agents[3]!;
		const { first } = await death('host gone', lost, async () => {
			await cluster.network.setLink(lost.host, 'down');
			await cluster.kill(lost);
		});
		expect(first).toBeGreaterThan(SUSPICION_MS);
		await cluster.network.setLink(lost.host, 'up');
		await cluster.startAgent(3);
	});

	it('gives a member behind a rejecting firewall the whole suspicion timeout, and readmits it', async () => {
		const lost = cluster.agents[1]!;
		let repair: (() => unknown) | undefined;
		const { first, reasons } = await death('REJECT both ways', lost, async () => {
			repair = await rejectTraffic(lost.host);
		});
		await repair?.();
		const at = Date.now();
		await cluster.isWhole();
		figure(`REJECT both ways: all alive for all ${Date.now() - at} ms after its end`);
		expect(first).toBeGreaterThan(SUSPICION_MS);
		expect(reasons).not.toContainEqual(REFUSED);
	});

	it('reports a process suspended for 3 s as stuck, without a death', async () => {
		const stuck = cluster.agents[4]!;
		const at = Date.now();
		stuck.signal('SIGSTOP');
		await staysFor(3_000, async () => expect(cluster.deathsSince(at)).toEqual([]));
		stuck.signal('SIGCONT');
		await cluster.isWhole();
		figure(`SIGSTOP for 3 s: no death, ${cluster.suspicionsSince(at).length} suspicions`);
		const own = cluster.suspicionsSince(at).filter(({ reason }) => reason.startsWith('no ack'));
		expect(own.length).toBeGreaterThan(0);
		for (const { reason } of own) expect(reason).toContain('TCP accepted without an answer');
	});

	it.each([
		['SIGSTOP for 9 s', false],
		['SIGSTOP for 9 s with a full accept queue', true],
	])('%s: declares the agent dead after the suspicion timeout, then readmits it', async (what, full) => {
		const stuck = cluster.agents[4]!;
		const at = Date.now();
		let crowd: Running | undefined;
		const { first } = await death(what, stuck, async () => {
			stuck.signal('SIGSTOP');
			if (full) crowd = await fillQueue(cluster.agents[0]!.host, stuck.host);
		});
		expect(first).toBeGreaterThan(SUSPICION_MS);
		await staysFor(9_000 - (Date.now() - at), async () => {
			for (const agent of others(stuck)) expect(`${agent.those('dead')}`).toBe(stuck.name);
		});
		await crowd?.end();
		stuck.signal('SIGCONT');
		await cluster.isWhole();
	});

	it.each(['with', 'without'] as const)(
		'a rolling restart %s a graceful leave readmits all agents and causes no false death',
		async (how) => {
			const at = Date.now();
			const names = cluster.agents.map(({ name }) => name);
			for (const [index, name] of names.entries()) {
				const agent = cluster.agents.find((each) => each.name === name)!;
				await (how === 'with' ? cluster.stop(agent) : cluster.kill(agent));
				await cluster.startAgent(index, { seed: index === 0 ? 1 : 0 });
				await cluster.isWhole();
			}
			const deaths = cluster.deathsSince(at);
			figure(
				`rolling restart ${how} goodbye: ${Date.now() - at} ms, ${new Set(deaths.map(({ member }) => member)).size} of 5 were dead for a while`,
			);
			if (how === 'with') expect(deaths).toEqual([]);
			await cluster.agree();
		},
	);

	it('marks a member that loses 40 % of its packets as degraded', async () => {
		const [observer, , lossy] = cluster.agents as [Agent, Agent, Agent];
		const at = Date.now();
		const repair = await losePackets(cluster.network, lossy.host, 40);
		const isMarked = async (agent: Agent): Promise<boolean> =>
			(await cluster.members(agent)).some(({ ID, Degraded }) => ID === lossy.name && Degraded);
		for (const agent of others(lossy)) await until(`${agent.name} has the mark`, () => isMarked(agent), DEAD_MS);
		figure(`40 % loss: degraded in all views after ${Date.now() - at} ms`);
		await repair();
		await cluster.isWhole();
		expect(await cluster.metric(observer, 'gossip_degraded_members')).toBe(1);
		expect((await cluster.why(observer, lossy.name)).likely.text).toMatch(/^It is degraded/);
	});
});

async function fillQueue(from: Host, to: Host): Promise<Running> {
	const program = [process.execPath, '-e', FILL_QUEUE, to.address];
	const crowd = runInTest('ip', ['netns', 'exec', from.namespace, ...program], { ipc: true });
	await once(crowd.child, 'message');
	return crowd;
}
