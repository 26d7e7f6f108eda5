// A string that was cut inside an emoji cannot be encoded as UTF-8. Every node uses it as it arrives, with U+FFFD.

import { describe, expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { createCounters } from '../../src/rate-limit/index.ts';
import { tag, why } from '../../src/serve/actions/answers.ts';
import type { ActionContext } from '../../src/serve/actions/index.ts';
import { createAdapter } from '../../src/socket-io/index.ts';
import { ringObject } from '../../src/status/index.ts';
import { type NodeOptions, runCluster, type TestCluster } from '../../src/testing/index.ts';
import { converged, startNodes } from '../support/simulated.ts';
import { chatOn } from '../support/socket-io/chats.ts';
import { namesOf } from '../support/socket-io/packages.ts';

const CUT = 'room 😀'.slice(0, -1);
const ARRIVED = 'room \ufffd';

function withPair(
	options: Partial<NodeOptions>,
	test: (plain: Mesh, cut: Mesh, cluster: TestCluster) => Promise<void>,
): Promise<void> {
	return runCluster({}, async (cluster) => {
		const plain = await cluster.start({ name: 'plain', ...options });
		const cut = await cluster.start({ name: CUT, tags: { [CUT]: CUT }, ...options });
		await converged(cluster);
		await test(plain, cut, cluster);
	});
}

describe.each(['none', 'serf'] as const)('with compat %s, half an emoji', (compat) => {
	it.each([CUT, '😀 room'.slice(1)])('in the topic %j loses no message', (topic) =>
		withPair({ compat }, async (plain, cut, cluster) => {
			const received: string[] = [];
			for (const mesh of [plain, cut]) mesh.subscribe(topic, (message) => received.push(message.topic));
			await plain.publish(topic);
			await cluster.sleep(1_000);
			expect(received).toEqual([topic.toWellFormed(), topic.toWellFormed()]);
		}),
	);

	it('in a topic or a recipient loses no request', () =>
		withPair({ compat }, async (plain, cut) => {
			for (const mesh of [plain, cut]) mesh.handle(CUT, () => mesh.name);
			for (const mesh of [plain, cut]) {
				expect((await mesh.request(CUT, CUT)).text()).toBe(ARRIVED);
				expect((await mesh.requestByKey(CUT, CUT)).text()).toBe(mesh.ring.owner(ARRIVED));
				const results = await mesh.query(CUT, '', { to: ['plain', CUT] });
				expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'fulfilled']);
			}
		}));

	it('in a name leaves no key without an owner', () =>
		withPair({ compat, allowNames: ['plain', CUT] }, async (plain, cut) => {
			expect([cut.name, plain.member(CUT)?.name]).toEqual([ARRIVED, ARRIVED]);
			expect([...'abcdefghijklmnop'].filter((key) => plain.owns(key) === cut.owns(key))).toEqual([]);
			expect([plain.ring.has(CUT), plain.ring.heirs(CUT)[0]?.member]).toEqual([true, 'plain']);
		}));

	it('in a tag selects the members of a group, and their zones', () =>
		withPair({ compat }, async (plain, cut, cluster) => {
			for (const mesh of [plain, cut])
				expect(mesh.group({ [CUT]: CUT }).route('key')).toMatchObject([{ name: ARRIVED }]);
			await cluster.start({ name: 'third', compat });
			await converged(cluster);
			const zones = plain.group({}, { spread: CUT });
			for (const key of 'abcdefghijklmnop') expect(zones.ring.owners(key, 2)).toContain(ARRIVED);
		}));
});

describe('half an emoji', () => {
	it('in the arguments of send reaches its recipient', () =>
		withPair({}, async (plain, cut) => {
			const received: (string | undefined)[] = [];
			cut.subscribe(CUT, ({ from }) => received.push(from));
			for (const mesh of [plain, cut]) await mesh.send(CUT, CUT);
			expect(received).toEqual(['plain', ARRIVED]);
		}));

	it('in the key and the group of a job lets it run once', () =>
		withPair({}, async (plain, cut, cluster) => {
			const runs: string[] = [];
			for (const mesh of [plain, cut]) mesh.group({ [CUT]: CUT }).own(CUT, () => void runs.push(mesh.name));
			await cluster.sleep(10_000);
			expect(runs).toEqual([ARRIVED]);
		}));

	it('in the name and the key of a registry is found by the others', () =>
		withPair({}, async (plain, cut, cluster) => {
			cut.registry(CUT).add(CUT);
			await cluster.until(() => plain.registry(CUT).keys().length > 0);
			expect(plain.registry(CUT).members(CUT)).toEqual([ARRIVED]);
		}));

	it('in the name and the key of counters gives one count', () =>
		withPair({}, async (plain, cut, cluster) => {
			const all = [createCounters(plain, CUT), createCounters(cut, CUT), createCounters(cut, ARRIVED)];
			await cluster.sleep(5_000);
			const counts: number[] = [];
			for (const counters of all) counts.push((await counters.add(CUT, 1, 60_000)).count);
			expect(counts).toEqual([1, 2, 3]);
		}));

	it('in the key of the Socket.IO adapter connects its servers', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b']);
			const { io } = await chatOn(a, {}, { key: CUT });
			const { events } = await chatOn(b, {}, { key: CUT });
			await cluster.sleep(1_000);
			expect(namesOf(await io.fetchSockets())).toEqual(['a', 'b']);
			io.emit('news', 1);
			await cluster.sleep(1_000);
			expect(events).toContainEqual(['news', 1]);
			expect(() => createAdapter(b, { key: ARRIVED })).not.toThrow();
		}));

	it('in the body of an action names a tag or a member', () =>
		withPair({}, async (_, cut) => {
			const context = { source: cut.status, commands: { setTags: (tags) => cut.setTags(tags) } } as ActionContext;
			expect(why(context, { member: CUT })).toEqual(why(context, { member: ARRIVED }));
			expect(await tag(context, { set: { [CUT]: 'new' } })).toEqual({ tags: { [ARRIVED]: 'new' } });
			expect(await tag(context, { remove: [CUT] })).toEqual({ tags: {} });
		}));

	it('in a name selects the simulated node in both of its forms', () =>
		withPair({}, async (plain, cut, cluster) => {
			expect(cluster.node(cut.name)).toBe(cluster.node(CUT));
			cluster.partition('plain', CUT);
			await cluster.until(() => plain.member(CUT)?.state === 'suspect');
		}));
});

it('a tag value that is no string matches no member in ringObject', () =>
	withPair({}, async (plain) => {
		const tags = JSON.parse('{ "shard": 1 }');
		expect(ringObject(plain.status, { tags }).size).toBe(0);
	}));
