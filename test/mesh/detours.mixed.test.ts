// Packets take a detour through a helper while the path between two live members is cut (X38: detours).

import { describe, expect, it } from 'vitest';
import { CHANNEL_LIMITS } from '../../src/mesh/channels/limits.ts';
import type { Mesh } from '../../src/mesh/index.ts';
import type { TestCluster } from '../../src/testing/index.ts';
import { CUT, channelHubOf, cutPath, FIVE, failuresDuring, type Rig, withRig } from '../support/cut-paths.ts';
import { casesOfSuite, slowIt } from '../support/slow.ts';

const RARE_PROBES = { protocolPeriodMs: 60_000, ackTimeoutMs: 30_000 };
const LARGE = new Uint8Array(50_000);

const packetsOf = (meshes: readonly Mesh[]): number =>
	meshes.reduce((sum, { status }) => sum + status.counters.traffic.user.packetsSent, 0);

describe('a cut path', () => {
	it.each<[string, (cluster: TestCluster) => unknown]>(
		casesOfSuite([
			['in both directions', (cluster) => cluster.link('a', 'b', CUT)],
			['towards the recipient', (cluster) => cluster.link('a', 'b', { ...CUT, oneWay: true })],
			['towards the sender', (cluster) => cluster.link('b', 'a', { ...CUT, oneWay: true })],
			['by a firewall that resets connections', (cluster) => cluster.link('a', 'b', { loss: 1, tcp: 'reset' })],
		]),
	)('%s fails no request, and both ends name the helper once', (_, cut) =>
		withRig({}, async (rig) => {
			const { cluster, a, b, warnings } = rig;
			cut(cluster);
			expect([await failuresDuring(rig, 4_000), warnings]).toEqual([[], []]);
			expect(await failuresDuring(rig, 20_000)).toEqual([]);
			const problem = 'does not answer this node directly, so messages take a detour through';
			expect(warnings.sort()).toEqual([
				expect.stringContaining(`a: b ${problem} ${cutPath(a, b)?.helper};`),
				expect.stringContaining(`b: a ${problem} ${cutPath(b, a)?.helper};`),
			]);
		}),
	);

	it('towards the sender lets the acknowledgement of a message take the same detour', () =>
		withRig({}, async ({ cluster, a, b }) => {
			cluster.link('b', 'a', { ...CUT, oneWay: true });
			expect(await a.send(b.name, 'evict')).toEqual({ told: 1, of: 1 });
		}));

	it('keeps the order of messages that a link had in flight, and causes no missed', () =>
		withRig({}, async ({ cluster, a, b }) => {
			const events: unknown[] = [];
			b.subscribe('number', (message) => events.push(message.json()));
			b.on('missed', (event) => events.push(event));
			await a.request(b.name, 'get', LARGE);
			const numbers = Array.from({ length: 300 }, (_, number) => number);
			for (const number of numbers) {
				if (number === 50) cluster.link('a', 'b', CUT);
				if (number === 200) cluster.heal();
				void a.send(b.name, 'number', number);
				await cluster.sleep(40);
			}
			expect(events).toEqual(numbers);
		}));

	it('is bypassed if it begins while a link is connected but not yet answered', () =>
		withRig({}, async ({ cluster, a, b }) => {
			cluster.pause('b');
			const reply = a.request(b.name, 'get', LARGE);
			await cluster.sleep(50);
			cluster.link('a', 'b', CUT);
			cluster.resume('b');
			expect((await reply).bytes).toHaveLength(LARGE.length);
		}));

	it.each([['a'], ['b'], ['a', 'b', 'c', 'd', 'e']].map((busy) => ({ busy })))(
		'fails no request on an open link while $busy have turns of 300 ms',
		({ busy }) =>
			withRig({}, async ({ cluster, a }) => {
				await a.request('b', 'get', LARGE);
				for (const name of busy) cluster.busy(name, { turnMs: 300 });
				await cluster.sleep(3_000);
				cluster.link('a', 'b', CUT);
				expect((await a.request('b', 'get', 'echo')).text()).toBe('echo');
			}),
	);

	slowIt.each([1, 2])('is bypassed by a member that reaches only 2 of 19, with the seed %i', (seed) => {
		const names = Array.from({ length: 20 }, (_, i) => `n${i}`);
		return withRig({ seed, names, node: { suspicionTimeoutMs: 60_000 } }, async ({ cluster, a }) => {
			const unreachable = names.slice(1, -2);
			cluster.link('n0', unreachable, CUT);
			expect(await a.publish('evict')).toEqual({ told: 19, of: 19 });
		});
	});

	it('carries full packets between members with long names, over IPv6, with keys and a label', () => {
		const node = { keys: [new Uint8Array(32)], label: 'prod', bindHost: '::' };
		const names = ['a', 'b'.repeat(60), 'c'.repeat(128)];
		return withRig({ names, node, network: { mtuBytes: 1_400 } }, async ({ cluster, a, b }) => {
			cluster.link(a.name, b.name, CUT);
			await a.request(b.name, 'get');
			expect(await a.send(b.name, 'upload', LARGE)).toMatchObject({ told: 1 });
			const { bytesSent, packetsSent } = a.status.counters.traffic.user;
			expect(bytesSent / packetsSent).toBeGreaterThan(1_000);
			expect(cluster.nodes.map(({ status }) => status.counters.rejected['too-large'])).toEqual(
				names.map(() => undefined),
			);
		});
	});

	slowIt('is warned of again after ten minutes', () =>
		withRig({ names: ['a', 'b', 'c'], node: RARE_PROBES, timeoutMs: 700_000 }, async ({ cluster, a, b, warnings }) => {
			cluster.link('a', 'b', CUT);
			await a.request(b.name, 'get');
			await cluster.sleep(590_000);
			expect(warnings).toHaveLength(2);
			await cluster.sleep(20_000);
			expect(warnings).toHaveLength(4);
		}),
	);
});

describe('a detour', () => {
	const startDetour = async (rig: Rig): Promise<string> => {
		rig.cluster.link('a', 'b', CUT);
		await failuresDuring(rig, 7_000);
		return cutPath(rig.a, rig.b)!.helper!;
	};

	it.each<[string, (cluster: TestCluster, helper: string) => unknown]>(
		casesOfSuite([
			['is killed', (cluster, helper) => cluster.kill(helper)],
			['loses its host', (cluster, helper) => cluster.vanish(helper)],
			['leaves', (cluster, helper) => void cluster.node(helper).leave()],
			['is cut off from the recipient', (cluster, helper) => cluster.link(helper, 'b', CUT)],
		]),
	)('moves to another helper if its helper %s', (_, fail) =>
		withRig({}, async (rig) => {
			const helper = await startDetour(rig);
			fail(rig.cluster, helper);
			expect(await failuresDuring(rig, 8_000)).toEqual([]);
			expect(['c', 'd', 'e'].filter((name) => name !== helper)).toContain(cutPath(rig.a, rig.b)?.helper);
		}),
	);

	it('without traffic replaces a helper that no longer forwards', () =>
		withRig({}, async (rig) => {
			const helper = await startDetour(rig);
			rig.cluster.link(helper, 'b', CUT);
			await rig.cluster.until(() => ![helper, undefined].includes(cutPath(rig.a, rig.b)?.helper), {
				timeoutMs: 10_000,
			});
		}));

	it('ends under steady traffic when the path returns', () =>
		// Probes would end it too.
		withRig({ node: RARE_PROBES, network: { delayMs: 20 } }, async (rig) => {
			const { cluster, a, b } = rig;
			await startDetour(rig);
			cluster.heal();
			expect(await failuresDuring(rig, 1_500)).toEqual([]);
			const before = packetsOf(cluster.nodes.slice(2));
			await failuresDuring(rig, 3_000);
			expect([cutPath(a, b), cutPath(b, a), packetsOf(cluster.nodes.slice(2))]).toEqual([undefined, undefined, before]);
		}));

	it.each<[string, (cluster: TestCluster) => unknown]>([
		['the path returns', (cluster) => cluster.heal()],
		['the member dies', (cluster) => cluster.vanish('b')],
	])('sends nothing more after %s', (_, end) =>
		withRig({}, async (rig) => {
			const { cluster, a, b } = rig;
			await startDetour(rig);
			end(cluster);
			await cluster.sleep(20_000);
			const before = packetsOf(cluster.nodes);
			await cluster.sleep(10_000);
			expect([cutPath(a, b), packetsOf(cluster.nodes)]).toEqual([undefined, before]);
		}),
	);

	it('ends when a link opens, although packets are still dropped', () =>
		withRig({}, async (rig) => {
			const { cluster, a, b } = rig;
			await startDetour(rig);
			cluster.heal();
			cluster.link('a', 'b', { loss: 1 });
			await a.request(b.name, 'get', LARGE);
			await cluster.until(() => !cutPath(a, b) && !cutPath(b, a), { timeoutMs: 1_000 });
		}));

	it('through a distant helper sends each request once', () =>
		withRig({ names: ['a', 'b', 'c'] }, async (rig) => {
			const { cluster, a } = rig;
			cluster.link(['a', 'b'], 'c', { delayMs: 70 });
			await startDetour(rig);
			const { bytesSent } = a.status.counters.traffic.user;
			for (let count = 0; count < 10; count++) await a.request('b', 'get', new Uint8Array(1_000));
			expect(a.status.counters.traffic.user.bytesSent - bytesSent).toBeLessThan(15_000);
		}));

	it('continues through a rotation of keys', () => {
		const [oldKey, newKey] = [new Uint8Array(32).fill(1), new Uint8Array(32).fill(2)];
		return withRig({ node: { keys: [oldKey] } }, async (rig) => {
			await startDetour(rig);
			const failures = failuresDuring(rig, 6_000);
			for (const [step, key] of [
				['add', newKey],
				['use', newKey],
				['remove', oldKey],
			] as const)
				for (const { keyring } of rig.cluster.nodes) {
					keyring![step](key);
					await rig.cluster.sleep(300);
				}
			expect(await failures).toEqual([]);
		});
	});

	it('does not bypass a partition of a test, which causes no warning either', () =>
		withRig({}, async (rig) => {
			const { cluster, a, b, warnings } = rig;
			await startDetour(rig);
			warnings.length = 0;
			cluster.partition('b', 'a', { oneWay: true });
			cluster.partition('a', 'e');
			expect(await failuresDuring(rig, 10_000)).toHaveLength(100);
			for (let count = 0; count < 3; count++) expect(await a.send('e', 'evict')).toMatchObject({ told: 0 });
			expect([cutPath(a, b), warnings]).toEqual([undefined, []]);
		}));
});

it('does not search for a member whose host has accepted a link, because it is busy or paused', () =>
	withRig({}, async ({ cluster, a, b }) => {
		cluster.pause('b');
		const reply = a.request(b.name, 'get');
		await cluster.sleep(1_400);
		cluster.resume('b');
		await reply;
		expect(packetsOf(cluster.nodes.slice(2))).toBe(0);
	}));

it('asks each member once before it asks one again', () =>
	withRig({ names: [...'abcdefghijk'] }, async ({ cluster, a }) => {
		const helpers = cluster.nodes.slice(2);
		cluster.pause('b');
		for (let search = 0; search < 3; search++) {
			channelHubOf(a).channels.detours.noteTimeout('b');
			await cluster.sleep(450);
		}
		expect(helpers.map((mesh) => packetsOf([mesh]))).toEqual(helpers.map(() => 1));
	}));

it('starts a limited number of searches in a second', () =>
	withRig({ names: ['a', 'b', 'c'] }, async ({ cluster, a }) => {
		const { detours } = channelHubOf(a).channels;
		const before = packetsOf([a]);
		for (let count = 0; count < 2 * CHANNEL_LIMITS.searchesPerSecond; count++) {
			detours.noteTimeout('b');
			detours.noteDirect('b');
		}
		await cluster.sleep(1);
		expect(packetsOf([a]) - before).toBe(2 * CHANNEL_LIMITS.searchesPerSecond);
	}));

it('a detour keeps votes and requests apart', () =>
	withRig({}, async (rig) => {
		const { cluster, a } = rig;
		let key = 0;
		while (a.ring.owner(`${key}`) !== 'a') key++;
		const runners: string[] = [];
		cluster.link('a', 'b', CUT);
		for (const mesh of cluster.nodes) mesh.own(`${key}`, () => void runners.push(mesh.name), { quorum: 5 });
		expect(await failuresDuring(rig, 15_000)).toEqual([]);
		expect(runners).toEqual(['a']);
	}));

it('the death of a member ends its cut path', () =>
	withRig({}, async (rig) => {
		const { cluster, a, b } = rig;
		cluster.link('a', 'b', CUT);
		await failuresDuring(rig, 10_000);
		expect(cutPath(a, b)).toBeDefined();
		cluster.kill('b');
		await cluster.until(() => !a.ring.has('b'));
		expect(cutPath(a, b)).toBeUndefined();
	}));

slowIt('two sites with one common helper suspect no member for long', () =>
	withRig({ names: [...'abcdefghi'] }, async ({ cluster }) => {
		const deaths: string[] = [];
		for (const mesh of cluster.nodes) mesh.on('dead', ({ name }) => deaths.push(name));
		cluster.link([...'abcd'], [...'efgh'], CUT);
		await cluster.sleep(10_000);
		const accusations = (): number[] => cluster.nodes.map(({ status }) => status.counters.accusations);
		const before = accusations();
		await cluster.sleep(20_000);
		expect([deaths, accusations()]).toEqual([[], before]);
	}),
);

it.each([
	['delays', { delayMs: 2_000 }],
	['throttles', { bytesPerSecond: 1_000 }],
])('a simulated link that only %s takes no detour until it is also cut', (_, slow) =>
	withRig({}, async ({ cluster, a }) => {
		cluster.link('a', 'b', slow);
		await expect(a.request('b', 'get', LARGE, { timeoutMs: 3_000 })).rejects.toMatchObject({ code: 'MESH_NO_ANSWER' });
		cluster.link('a', 'b', CUT);
		await expect(a.request('b', 'get', '', { timeoutMs: 15_000 })).resolves.toBeDefined();
	}),
);

it('a busy member that is cut off from six others loses nothing through its only helper, if that is idle', () =>
	withRig({ names: [...FIVE, 'f', 'g', 'helper'] }, async (rig) => {
		const { cluster } = rig;
		const losses: unknown[] = [];
		for (const mesh of cluster.nodes)
			for (const event of ['dead', 'missed'] as const) mesh.on(event, (loss: unknown) => losses.push(loss));
		cluster.busy('b', { turnMs: 300 });
		cluster.link('b', ['a', 'c', 'd', 'e', 'f', 'g'], CUT);
		expect([await failuresDuring(rig, 15_000), losses]).toEqual([[], []]);
	}));
