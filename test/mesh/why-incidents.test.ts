// What `why`, `info` and the headline say about repeated, past and ambiguous failures, where only UDP is open.

import { expect, it } from 'vitest';
import { clock } from '../../src/base/index.ts';
import { runCluster, type TestCluster } from '../../src/exports/testing.ts';
import type { Mesh } from '../../src/mesh/index.ts';
import { LiveView, nodeHealth, noMemberText, plainText, verdictOf, whyDocument } from '../../src/status/index.ts';
import { examineSimulated } from '../support/simulated-doctor.ts';
import { testFacts } from '../support/status-source.ts';

const OPTIONS = { seed: 1, network: { tcp: false }, onWarning: () => undefined };

function withThree(test: (cluster: TestCluster, a: Mesh) => Promise<void>): Promise<void> {
	return runCluster(OPTIONS, async (cluster) => {
		for (const name of ['a', 'b', 'c']) await cluster.start({ name, tombstoneMs: 60_000 });
		await cluster.sleep(5_000);
		await test(cluster, cluster.node('a'));
	});
}

function why({ status }: Mesh, name: string): string | undefined {
	return whyDocument(status, name)?.likely.text;
}

function headline({ status }: Mesh, addresses: readonly Mesh['address'][] = []): string {
	const provider = { provider: 'static', addresses, answeredAtMs: 0, errors: 0, problem: undefined };
	const view = new LiveView(status, { origin: 'live', facts: testFacts, discovery: () => [provider] });
	view.refresh();
	const snapshot = view.snapshot();
	const { line, detail } = verdictOf(snapshot, { now: snapshot.at, times: clock(true), host: '' });
	return plainText([...line, ' ', ...detail]);
}

async function stallThreeTimes(cluster: TestCluster, name: string): Promise<void> {
	for (let i = 0; i < 3; i++) {
		cluster.pause(name);
		await cluster.sleep(2_000);
		cluster.resume(name);
		await cluster.sleep(2_000);
	}
}

it('a member that flaps is unstable at first, and its problem is dated once it is over', () =>
	withThree(async (cluster, a) => {
		const c = cluster.node('c');
		await stallThreeTimes(cluster, 'c');
		expect(headline(a)).toMatch(/^All 3 are alive, but 1 is unstable\. c was suspected 3 times in the last 2 min\./);
		expect(headline(c)).toContain('This node has just stalled.');
		expect([a, c].map(({ status }) => nodeHealth(status).overloaded)).toEqual([undefined, true]);
		await cluster.sleep(70_000);
		expect(headline(a)).toBe('All 3 members are alive. c was suspected 3 times in the last 2 min.');
		expect(why(a, 'c')).toMatch(/^It has had no problem for 1m1\ds\. Before that, it was suspected 3 times, [^.:]+\.$/);
		expect(why(c, 'c')).toMatch(/It was overloaded until 1m1\ds ago/);
		await cluster.sleep(60_000);
		expect(headline(a)).toContain('Nothing has changed');
	}));

it('earlier stalls do not explain a cut path', () =>
	withThree(async (cluster, a) => {
		await stallThreeTimes(cluster, 'c');
		await cluster.sleep(30_000);
		cluster.partition('a', 'c', { oneWay: true });
		await cluster.sleep(6_000);
		expect(why(a, 'c')).toMatch(/^Likely cause: the network path/);
		expect(why(cluster.node('c'), 'c')).not.toContain('overloaded');
		expect(headline(a)).toContain('1 path is cut. c does not answer this node directly');
	}));

it('a suspicion after a sudden rise of the round trips is explained by them', () =>
	withThree(async (cluster, a) => {
		cluster.link('c', ['a', 'b'], { delayMs: 450 });
		await cluster.sleep(15_000);
		expect(why(a, 'c')).toMatch(/^It answers slowly/);
	}));

it('heavy packet loss is not taken for a cut or a blocked port where TCP is open', () =>
	runCluster({ seed: 1, onWarning: () => undefined }, async (cluster) => {
		const a = await cluster.start({ name: 'a' });
		for (const name of ['b', 'c']) await cluster.start({ name });
		await cluster.sleep(5_000);
		cluster.link('a', ['b', 'c'], { loss: 0.4 });
		await cluster.sleep(10_000);
		for (let i = 0; i < 20; i++) {
			await cluster.sleep(500);
			expect(why(a, 'c')).toMatch(/loss|lost/);
		}
	}));

it('a stall does not hide that the node is cut off', () =>
	withThree(async (cluster, a) => {
		cluster.partition('a', ['b', 'c']);
		await cluster.sleep(20_000);
		await stallThreeTimes(cluster, 'a');
		expect(why(a, 'a')).toMatch(/overloaded.* network/);
	}));

it('a lone survivor names the crash of the others, also after it has forgotten them', () =>
	withThree(async (cluster, a) => {
		for (const name of ['b', 'c']) cluster.kill(name);
		await cluster.sleep(40_000);
		for (const name of ['a', 'b', 'c']) expect(why(a, name)).toMatch(/crash|its process/);
		await cluster.until(() => a.status.members.length === 1, { timeoutMs: 120_000 });
		expect(headline(a)).toContain('has crashed, or the network is partitioned');
	}));

it.each([
	['crashes', true],
	['graceful leaves', false],
])('three restarts after %s are a crash loop: %s', (_, crashes) =>
	withThree(async (cluster, a) => {
		for (let i = 0; i < 3; i++) {
			if (crashes) cluster.kill('c');
			else await cluster.node('c').leave();
			await cluster.sleep(8_000);
			await cluster.restart('c');
			await cluster.sleep(3_000);
		}
		expect(why(a, 'c')).toMatch(crashes ? /keeps crashing/ : /^It restarted at \S+$/);
		expect(headline(a)).toContain(crashes ? 'c was declared dead 3 times' : 'Nothing has changed');
	}),
);

it('three deployments in which the new process starts before the old one leaves are no crash loop', () =>
	withThree(async (cluster, a) => {
		let running = cluster.node('c');
		for (const alias of ['c1', 'c2', 'c3']) {
			const next = await cluster.start({ name: 'c', alias });
			await next.ready();
			await cluster.sleep(2_000);
			await running.leave();
			await cluster.sleep(6_000);
			running = next;
		}
		expect(whyDocument(a.status, 'c')?.likely.code).toBe('moved');
		expect((await examineSimulated(cluster, 'a', { only: ['peers'] })).checks).toMatchObject([{ result: 'pass' }]);
	}));

it('three crashes are a crash loop even if the address changes each time', () =>
	withThree(async (cluster, a) => {
		for (let i = 0; i < 3; i++) {
			cluster.kill('c');
			await cluster.sleep(2_000);
			await cluster.restart('c', { newAddress: true });
			await cluster.sleep(8_000);
		}
		expect(why(a, 'c')).toContain('keeps crashing');
	}));

it('explains stalls and isolation from a source whose methods need `this`', () =>
	runCluster(OPTIONS, async (cluster) => {
		const { status } = await cluster.start({ name: 'a', seeds: ['peers.invalid'] });
		await cluster.sleep(50_000);
		await stallThreeTimes(cluster, 'a');
		const wrapper = {
			...status,
			inner: status,
			now(): number {
				return this.inner.now();
			},
			wallMs(instant: number): number {
				return this.inner.wallMs(instant);
			},
		};
		expect(nodeHealth(wrapper).overloaded).toBe(true);
		expect(whyDocument(wrapper, 'a')).toEqual(whyDocument(status, 'a'));
	}));

it('an isolated node gives the cause when asked about itself or a missing member', () =>
	runCluster(OPTIONS, async (cluster) => {
		const a = await cluster.start({ name: 'a', seeds: ['peers.invalid'] });
		await cluster.sleep(50_000);
		for (const text of [why(a, 'a'), noMemberText(a.status, 'b'), headline(a)])
			expect(text).toContain('peers.invalid does not exist');
	}));

it('a node that has discovered only itself waits for no peer', () =>
	runCluster(OPTIONS, async (cluster) => {
		const a = await cluster.start({ name: 'a' });
		await cluster.sleep(11_000);
		expect(headline(a, [a.address])).toMatch(/^This node is the only member\./);
		expect(headline(a, [{ ...a.address, port: 1 }])).toContain('No peer has responded yet.');
	}));

it.each([1, 0])('a node with weight %i is reported as displaced only until it regains its name', (weight) =>
	runCluster(OPTIONS, async (cluster) => {
		await cluster.start({ name: 'a' });
		const old = await cluster.start({ name: 'b', weight });
		await cluster.sleep(10_000);
		await cluster.start({ name: 'b', alias: 'clone' });
		await cluster.sleep(20_000);
		expect(headline(old)).toMatch(/^This node is isolated\. Another process at \S+ uses its name/);
		expect(why(old, 'b')).toContain('uses its name');
		cluster.kill('clone');
		await cluster.until(() => old.readiness.ready, { timeoutMs: 120_000 });
		await cluster.sleep(5_000);
		expect(headline(old)).toMatch(/^All 2 members are alive/);
		expect(why(old, 'b')).not.toContain('uses its name');
		expect((await examineSimulated(cluster, 'b', { only: ['peers'] })).ok).toBe(true);

		cluster.kill('a');
		for (let i = 0; i < 25; i++) await stallThreeTimes(cluster, 'b');
		expect(old.status.evidence.own.map(({ type }) => type)).not.toContain('refuted');
		expect(why(old, 'b')).not.toContain('uses its name');
	}),
);

it.each([
	['key', { keys: [Buffer.alloc(32, 1)] }, { keys: [Buffer.alloc(32, 2)] }],
	['label', { label: 'prod' }, { label: 'staging' }],
])('a wrong %s is named while its sender waits for a restart, and not after it has joined', (cause, right, wrong) =>
	runCluster(OPTIONS, async (cluster) => {
		for (const name of ['a', 'b', 'c']) await cluster.start({ name, ...right });
		const a = cluster.node('a');
		const passes = async (): Promise<boolean> => (await examineSimulated(cluster, 'a', { only: ['label'] })).ok;
		await cluster.sleep(5_000);
		await cluster.restart('c', wrong);
		await cluster.sleep(30_000);
		cluster.kill('c');
		await cluster.sleep(180_000);
		expect([whyDocument(a.status, 'c')?.likely.code, await passes()]).toEqual([cause, false]);

		await cluster.restart('c', wrong);
		await cluster.sleep(5_000);
		await cluster.restart('c', right);
		await cluster.sleep(5_000);
		expect(await passes()).toBe(true);
		expect(headline(a) + noMemberText(a.status, 'd')).not.toContain('reject');
		await cluster.node('c').leave();
		expect(await passes()).toBe(true);

		await cluster.restart('c', wrong);
		await cluster.sleep(5_000);
		expect(await passes()).toBe(false);
	}),
);

it.each([
	{ names: 'abc', tcp: false, backOffMs: 80_000 },
	{ names: 'ac', tcp: false, backOffMs: 300_000 },
	{ names: 'abc', tcp: true, backOffMs: 300_000 },
])('a crash loop is named during its back-off: %j', ({ names, tcp, backOffMs }) =>
	runCluster({ ...OPTIONS, network: { tcp }, timeoutMs: 2_000_000 }, async (cluster) => {
		for (const name of names) await cluster.start({ name });
		for (let i = 0; i < 4; i++) {
			if (i > 0) await cluster.restart('c');
			await cluster.sleep(10_000);
			cluster.kill('c');
			await cluster.sleep(backOffMs);
		}
		expect(why(cluster.node('a'), 'c')).toContain('crash loop');
		const [peers] = (await examineSimulated(cluster, 'a', { only: ['peers'] })).checks;
		expect(peers?.why).toMatch(/has crashed or was killed\. The last one was \w+ ago\.$/);
	}),
);

it('a slow crash loop is named, but does not explain a later partition', () =>
	runCluster({ ...OPTIONS, network: { tcp: true } }, async (cluster) => {
		for (const name of 'abcdefg') await cluster.start({ name });
		await cluster.sleep(5_000);
		for (let i = 0; i < 3; i++) {
			cluster.kill('c');
			await cluster.sleep(2_000);
			await cluster.restart('c');
			await cluster.sleep(70_000);
		}
		expect(why(cluster.node('a'), 'c')).toMatch(/^It restarted 1m\w+ ago\. Before that, it was likely in a crash loop/);
		cluster.partition([...'abfg'], [...'cde']);
		await cluster.sleep(30_000);
		expect(why(cluster.node('a'), 'c')).toMatch(/^(?!.*crash loop).*(partition|cut off)/);
	}));

it.each([
	{ killed: 'e', cut: '', text: 'Its process has ended.' },
	{ killed: 'cde', cut: '', text: 'their processes have ended.' },
	{ killed: '', cut: 'e', text: 'It has stopped, or the network to it is cut.' },
])('where TCP is open, the headline and `why` agree on whether a process has ended: %j', ({ killed, cut, text }) =>
	runCluster({ ...OPTIONS, network: { tcp: true } }, async (cluster) => {
		for (const name of 'abcde') await cluster.start({ name });
		await cluster.sleep(15_000);
		for (const name of killed) cluster.kill(name);
		for (const name of cut) cluster.partition(name, [...'abcd']);
		await cluster.sleep(20_000);
		for (const node of [cluster.node('a'), cluster.node('b')]) {
			expect(headline(node)).toContain(text);
			expect(/has ended|crashed together/.test(why(node, 'e') ?? '')).toBe(killed !== '');
		}
	}),
);

it('three restarts without a leave or a back-off are no crash loop if they take more than ten minutes', () =>
	runCluster({ ...OPTIONS, timeoutMs: 2_000_000 }, async (cluster) => {
		for (const name of 'abc') await cluster.start({ name });
		for (const upMs of [5_000, 330_000, 330_000]) {
			await cluster.sleep(upMs);
			cluster.kill('c');
			await cluster.sleep(20_000);
			await cluster.restart('c');
		}
		await cluster.sleep(5_000);
		expect((await examineSimulated(cluster, 'a', { only: ['peers'] })).checks).toMatchObject([{ result: 'pass' }]);
	}));
