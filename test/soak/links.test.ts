// Faulty links cause no false deaths: one-way blocks, brief outages, packet loss, and UDP or TCP only.

import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { staysFor } from '../interop/support/quiet.ts';
import { Cluster, figure, SOON_MS } from '../netns/support/cluster.ts';
import { describeInNamespaces } from '../netns/support/describe.ts';

describeInNamespaces('soak: eight agents and bad links', () => {
	let cluster: Cluster;

	beforeAll(async () => {
		cluster = await Cluster.start({ hosts: 9, agents: 8 });
	});
	beforeEach(() => cluster.mend());
	afterAll(() => cluster?.close());

	/** Asserts that no member is declared dead for `ms`. */
	async function expectNoDeathsFor(ms: number): Promise<void> {
		const since = Date.now();
		await staysFor(ms, async () => expect(cluster.deathsSince(since)).toEqual([]));
	}

	it('indirect probes keep two members alive when their link is blocked in one direction', async () => {
		const [, a2, a3] = cluster.agents;
		const failuresBefore = await cluster.metric(a2!, 'gossip_probe_answers_total{answer="none"}');
		const droppedBefore = await cluster.switchboard.dropped();
		const since = Date.now();
		await cluster.switchboard.cut([a2!.host], [a3!.host]);
		await expectNoDeathsFor(10_000);
		const dropped = (await cluster.switchboard.dropped()) - droppedBefore;
		const failures = (await cluster.metric(a2!, 'gossip_probe_answers_total{answer="none"}')) - failuresBefore;
		figure(
			`one way cut for 10 s: ${dropped} packets dropped, ${failures} failed probes, ${cluster.suspicionsSince(since).length} suspicions`,
		);
		// Without indirect probes, each of the roughly seven probes over this link would fail.
		expect(dropped).toBeGreaterThan(2);
		expect(failures).toBeLessThan(dropped / 3);
	});

	it('a link that is down for 3 s causes no death', async () => {
		const since = Date.now();
		const { host } = cluster.agents[7]!;
		await cluster.network.setLink(host, 'down');
		await expectNoDeathsFor(3_000);
		await cluster.network.setLink(host, 'up');
		const upAt = Date.now();
		await cluster.isWhole();
		expect(cluster.deathsSince(since)).toEqual([]);
		const suspicions = cluster.suspicionsSince(since).length;
		figure(`link down for 3 s: ${suspicions} suspicions, all alive for all ${Date.now() - upAt} ms after it was up`);
		expect(suspicions).toBeGreaterThan(0);
	});

	it('20 % loss on every link for 10 s causes no death', async () => {
		const since = Date.now();
		const droppedBefore = await cluster.switchboard.dropped();
		await cluster.switchboard.lose(20);
		await expectNoDeathsFor(10_000);
		const dropped = (await cluster.switchboard.dropped()) - droppedBefore;
		figure(
			`20 % loss for 10 s: ${dropped} packets lost, ${cluster.suspicionsSince(since).length} suspicions, no death`,
		);
		expect(dropped).toBeGreaterThan(100);
	});

	it('a member that only TCP reaches stays alive', async () => {
		const [last, ...others] = cluster.agents.map(({ host }) => host).reverse();
		const since = Date.now();
		const droppedBefore = await cluster.switchboard.dropped();
		await cluster.switchboard.part([last!], others, ['udp']);
		await expectNoDeathsFor(12_000);
		expect((await cluster.switchboard.dropped()) - droppedBefore).toBeGreaterThan(100);
		figure(`12 s of TCP alone for one member: ${cluster.suspicionsSince(since).length} suspicions, no death`);
	});

	it('a member that can send but not receive is the only one declared dead', async () => {
		const [deaf, ...others] = [...cluster.agents].reverse();
		const since = Date.now();
		await cluster.switchboard.cut(
			others.map(({ host }) => host),
			[deaf!.host],
		);
		await staysFor(12_000, async () => {
			expect(cluster.deathsSince(since, others).filter(({ member }) => member !== deaf!.name)).toEqual([]);
		});
		for (const agent of others) expect(agent.those('dead')).toEqual([deaf!.name]);
		const accusations = cluster.accusationsSince(since, [deaf!]).length;
		await cluster.switchboard.heal();
		const healedAt = Date.now();
		await cluster.isWhole();
		figure(
			`deaf for 12 s: ${accusations} accusations by the deaf; all alive for all ${Date.now() - healedAt} ms after the heal`,
		);
		expect(accusations).toBeGreaterThan(0);
	});

	it('with TCP blocked, all agents stay alive and a ninth can join', async () => {
		const { hosts } = cluster.network;
		const since = Date.now();
		await cluster.switchboard.cut(hosts, hosts, ['tcp']);
		const ninth = await cluster.startAgent(8);
		await cluster.isWhole(SOON_MS);
		const last = Math.max(...cluster.stepsSince(since).map(({ at }) => at));
		const waitMs = Math.max(0, last - ninth.readyAt);
		figure(`TCP cut, streams on: a ninth agent and eight others know each other ${waitMs} ms after it began listening`);
		await expectNoDeathsFor(8_000);
		await cluster.agree();
	});
});
