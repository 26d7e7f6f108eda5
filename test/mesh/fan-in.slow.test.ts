// The members of a large cluster do not all answer or repeat to one node at once.

import { describe, expect, it } from 'vitest';
import { utf8 } from '../../src/base/index.ts';
import type { Mesh } from '../../src/mesh/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { createCodec } from '../../src/wire/index.ts';
import { Deployment } from '../support/week/deployment.ts';

const SIZE = 130;
const NAME = 'pod-4';

interface Setting {
	readonly deployment: Deployment;
	readonly cluster: SimCluster;
	readonly node: Mesh;
	readonly others: string[];
}

/** Fails if a healthy member is declared dead, or a drain times out. */
function inCluster(test: (setting: Setting) => Promise<void>, size = SIZE): Promise<void> {
	return runCluster({ onWarning: ({ code }) => expect(code).not.toBe('MESH_DRAIN_TIMEOUT') }, async (given) => {
		const cluster = given as SimCluster;
		const deployment = new Deployment(cluster, { size, streams: false, isBusy: false }, {});
		await deployment.fill();
		deployment.peakPackets = 0;
		const others = deployment.names.filter((name) => name !== NAME);
		await test({ deployment, cluster, node: cluster.node(NAME), others });
		expect([...deployment.falselyDead]).toEqual([]);
	});
}

const channelTraffic = ({ status }: Mesh) => status.counters.traffic.user;

async function durationOf(cluster: SimCluster, promise: Promise<unknown>): Promise<number> {
	const startedAt = cluster.now;
	await promise;
	return cluster.now - startedAt;
}

describe('a drain', () => {
	it.each([0, 2_000])('does not overrun a node that has been busy for %i ms', (busyMs) =>
		inCluster(async ({ deployment, cluster, node }) => {
			cluster.busy(NAME, { turnMs: 200 });
			await cluster.sleep(busyMs);
			expect(await durationOf(cluster, node.drain())).toBeLessThan(10_000);
			// A process with such turns reads 160 packets a second.
			expect(deployment.peakPackets).toBeLessThan(SIZE);
		}),
	);

	it('of a busy node waits for the answers to 16 queries', () =>
		inCluster(async ({ cluster, node, others }) => {
			cluster.busy(NAME, { turnMs: 100 });
			cluster.link(others, NAME, { delayMs: 1_000, oneWay: true });
			void node.drain();
			await cluster.sleep(800);
			expect(others.filter((name) => channelTraffic(cluster.node(name)).packetsReceived > 0)).toHaveLength(16);
		}));

	it('of a busy node is not held up by lost hosts', () =>
		inCluster(async ({ deployment, cluster, node, others }) => {
			cluster.busy(NAME, { turnMs: 100 });
			for (const name of others.slice(-40)) deployment.fail('vanish', name);
			expect(await durationOf(cluster, node.drain())).toBeLessThan(4_000);
		}));

	it('among 16 members repeats its queries without waiting for answers', () =>
		inCluster(async ({ cluster, node, others }) => {
			cluster.link(NAME, others, { delayMs: 30 });
			void node.drain();
			await cluster.sleep(55);
			expect(channelTraffic(node).packetsSent).toBe(3 * others.length);
		}, 16));

	it('of an idle, distant node takes a few round trips', () =>
		inCluster(async ({ cluster, node, others }) => {
			cluster.link(NAME, others, { delayMs: 100 });
			await cluster.sleep(2_000);
			expect(await durationOf(cluster, node.drain())).toBeLessThanOrEqual(1_400);
		}));

	it('asks no faster when it is called several times', () =>
		inCluster(async ({ cluster, node }) => {
			void Promise.all([node.drain(), node.drain(), node.drain()]);
			await cluster.sleep(10);
			expect(channelTraffic(node).packetsSent).toBeLessThanOrEqual(2 * 16);
		}));

	it('ends only when all members know the weight, despite packet loss and a cut path', () =>
		inCluster(async ({ cluster, node, others }) => {
			cluster.link(NAME, others, { loss: 0.05 });
			cluster.link(NAME, others[0]!, { loss: 1 });
			expect(await durationOf(cluster, node.drain())).toBeLessThan(2_000);
			expect(new Set(cluster.nodes.map(({ ring }) => ring.fingerprint)).size).toBe(1);
		}));

	it('of many nodes does not flood a member that pauses', () =>
		inCluster(async ({ cluster, node, others }) => {
			const draining = others.slice(-20);
			cluster.pause(NAME);
			for (const name of draining) void cluster.node(name).drain();
			await cluster.sleep(3_000);
			cluster.resume(NAME);
			await cluster.sleep(100);
			// The query, one retransmission, and the acknowledgement of the response.
			expect(channelTraffic(node).packetsReceived).toBeLessThanOrEqual(3 * draining.length);
		}));
});

it('a message is retransmitted as soon as in a small cluster', () =>
	inCluster(async ({ cluster, node, others }) => {
		const heal = cluster.link(NAME, others[0]!, { loss: 1 });
		void cluster.sleep(20).then(heal);
		expect(await durationOf(cluster, node.send(others[0]!, 't', 'data'))).toBeLessThan(400);
	}));

describe('a member that returns from the dead', () => {
	it('is not flooded with repeated reports if it pauses again', () =>
		inCluster(async ({ deployment, cluster }) => {
			deployment.isCutOff = (_, member) => member === NAME;
			cluster.pause(NAME);
			await cluster.sleep(8_000);
			cluster.resume(NAME);
			await cluster.sleep(100);
			cluster.pause(NAME);
			await cluster.sleep(3_000);
			expect(deployment.peakPackets).toBeLessThan(2 * SIZE);
		}));

	it('gets the report of a member that leaves, although its first copy is lost', () =>
		inCluster(async (setting) => {
			const { deployment, cluster, others } = setting;
			deployment.isCutOff = (_, member) => member === NAME;
			const witness = cluster.node(others[0]!);
			await dieAndReturnFor(setting, witness);
			const heal = cluster.link(NAME, witness.name, { loss: 1 });
			void cluster.sleep(50).then(heal);
			expect(await durationOf(cluster, witness.leave())).toBeLessThan(400);
		}));

	it.each([false, true])('stays alive although it is busy, and emits missed; all have published: %s', (publishes) =>
		inCluster(async ({ deployment, cluster, node, others }) => {
			cluster.busy(NAME, { turnMs: 150 });
			deployment.isCutOff = (_, member) => member === NAME;
			cluster.pause(NAME);
			await cluster.sleep(8_000);
			expect(deployment.peakPackets).toBeLessThan(SIZE);
			if (publishes) for (const name of others) void cluster.node(name).publish('t', 'lost', { to: [NAME] });
			let missed = 0;
			node.on('missed', () => missed++);
			deployment.isCutOff = () => false;
			cluster.resume(NAME);
			await cluster.sleep(400);
			const hasReported = (name: string) => channelTraffic(cluster.node(name)).packetsSent > 0;
			expect(others.filter(hasReported).length).toBeLessThan(SIZE / 2);
			await cluster.sleep(15_000);
			await deployment.settle();
			expect(missed).toBeGreaterThan(0);
		}),
	);

	it.each([
		['a pause', false],
		['a pause', true],
		['a crash', true],
	])('emits missed only a few times after %s; all have published: %s', (cause, publishes) =>
		inCluster(async ({ deployment, cluster, others }) => {
			deployment.isCutOff = (_, member) => member === NAME;
			if (cause === 'a pause') cluster.pause(NAME);
			else cluster.kill(NAME);
			await cluster.until(() => others.every((name) => cluster.node(name).member(NAME)?.state === 'dead'));
			if (publishes) for (const name of others) void cluster.node(name).publish('t', 'lost', { to: [NAME] });
			if (cause === 'a pause') cluster.resume(NAME);
			else await cluster.restart(NAME);
			let missed = 0;
			cluster.node(NAME).on('missed', () => missed++);
			await cluster.sleep(5_000);
			expect(missed).toBeGreaterThan(0);
			expect(missed).toBeLessThan(8);
		}),
	);

	it.each(['stays', 'leaves'])('emits missed if only one member saw the death, and then %s', (ending) =>
		inCluster(async (setting) => {
			const { deployment, cluster, node, others } = setting;
			deployment.isCutOff = (_, member) => member === NAME;
			let missed = 0;
			node.on('missed', () => missed++);
			for (const [count, witness] of others.slice(0, 8).entries()) {
				await dieAndReturnFor(setting, cluster.node(witness));
				expect(missed).toBe(count);
				if (ending === 'leaves') expect(await durationOf(cluster, cluster.node(witness).leave())).toBeLessThan(200);
				await cluster.sleep(1_500);
				expect(missed).toBe(count + 1);
			}
		}),
	);
});

/** The gossip of the witness is lost until a tag change has revived the node in its view. */
async function dieAndReturnFor({ cluster, node, others }: Setting, witness: Mesh): Promise<void> {
	const { incarnation } = node.status.self;
	const codec = createCodec({ packetBytes: 1_400 });
	const packet = codec.packet();
	packet.message(codec.dead(utf8(NAME), incarnation, utf8(others.at(-1)!)));
	const transport = cluster.process(NAME).transportOn(9_000, { host: node.address.host, port: 9_000, streams: false });
	await transport.open(() => undefined);
	const heal = cluster.partition(witness.name, [NAME, ...others], { oneWay: true });
	transport.perform({ type: 'packet', to: witness.address, bytes: packet.finish({ crc: false }) });
	await cluster.until(() => witness.member(NAME)?.state === 'dead');
	await node.setTags({ witness: witness.name });
	await cluster.until(() => witness.member(NAME)?.state === 'alive');
	heal();
	await transport.close();
}
