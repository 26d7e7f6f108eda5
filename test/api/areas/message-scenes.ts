// Scenes of messages on a healthy cluster: one member or path misbehaves, or nothing does.

import { CHANNEL_LIMITS } from '../../../src/mesh/channels/limits.ts';
import type { LinkOptions } from '../../../src/testing/index.ts';
import { MIB, type Order, PATIENT_MS, type Sent, type Traffic } from '../traffic.ts';
import type { Instance, NodeWorld } from '../world.ts';

/** Longer than a node remembers a former member. */
const FORGOTTEN_MS = 142_000;
/** Each lets small packets pass. The first two have an MTU of 1,280 bytes. */
const NARROW_PATHS: readonly LinkOptions[] = [
	{ mtuBytes: 1_252, tcpMtuBytes: 1_228 },
	{ mtuBytes: 1_252, tcp: false },
	{ tcpMtuBytes: 1_228 },
];

export async function stalledThirdMember(world: NodeWorld, traffic: Traffic): Promise<void> {
	const { cluster } = world;
	const [sender, healthy, stalled] = world.running as [Instance, Instance, Instance];
	cluster.pause(stalled.name);
	const filler = new Uint8Array(MIB);
	for (let i = world.pick([0, 20]); i > 0; i--) void sender.mesh.send(stalled.name, 'filler', filler);
	const sent: Promise<Sent>[] = [];
	for (let burst = 0; burst < 4; burst++) {
		for (let i = 0; i < 300; i++)
			sent.push(traffic.send(sender, { method: i % 20 ? 'publish' : 'request', to: healthy.name, bytes: 10 }));
		await cluster.sleep(world.below(300));
		const { queuedBytes = Number.NaN } = sender.mesh.status.sizes;
		world.check(
			'memory-within-limits',
			queuedBytes <= CHANNEL_LIMITS.queueBytes + 2 * MIB,
			`${queuedBytes} bytes are queued`,
		);
	}
	// A restart, so that the filler is not transferred.
	await cluster.restart(stalled.name);
	const lost = (await Promise.all(sent)).filter(({ receivers }) => !receivers.includes(healthy)).length;
	world.check('members-are-isolated', lost === 0, `${healthy.id} lost ${lost} messages while ${stalled.id} was paused`);
	await world.eventually(
		'memory-within-limits',
		30_000,
		() => sender.mesh.status.sizes.queuedBytes !== 0 && 'the queues are not empty',
	);
}

/** Planned changes are no reason to clear a cache. */
export async function rollingRestart(world: NodeWorld, traffic: Traffic): Promise<void> {
	const { cluster } = world;
	await cluster.sleep(2_000);
	const before = traffic.missed.length;
	const old = world.running.slice(0, 4);
	await (await world.add()).mesh.ready();
	for (const instance of old) {
		await world.leave(instance);
		await cluster.sleep(world.pick([0, 40, 1_500]));
		await (await cluster.restart(instance.name, { newAddress: world.chance(0.5) })).ready();
		await cluster.sleep(world.pick([0, 300]));
	}
	await cluster.sleep(6_000);
	world.check('missed-is-reported', traffic.missed.length === before, `without a fault, ${traffic.missed[before]}`);
}

/** Starts a node that sends only packets, and returns its first request once that can be sent without a handshake. */
async function addPacketSender(world: NodeWorld, traffic: Traffic): Promise<[Instance, Order]> {
	const order: Order = { method: 'request', to: world.pick(world.running).name, bytes: 10, timeoutMs: PATIENT_MS };
	const sender = await world.add({ streams: false });
	await sender.mesh.ready();
	await traffic.send(sender, order);
	return [sender, order];
}

/** The first copy of a request arrives long after its retransmission, when its sender has restarted many times. */
export async function latePacket(world: NodeWorld, traffic: Traffic, absentMs = 0): Promise<void> {
	const { cluster } = world;
	const [sender, order] = await addPacketSender(world, traffic);
	const delayMs = absentMs + 8_000;
	const arrival = cluster.sleep(delayMs + 100);
	const end = cluster.link(sender.name, order.to, { delayMs, oneWay: true });
	await Promise.all([traffic.send(sender, order), cluster.sleep(1).then(end)]);
	for (let restarts = world.pick([1, 5, 12]); restarts > 0; restarts--) {
		if (world.chance(0.5)) await world.leave(world.latest(sender.name));
		else cluster.kill(sender.name);
		await cluster.sleep(restarts === 1 ? absentMs : 0);
		await (await cluster.restart(sender.name)).ready();
		await traffic.send(world.latest(sender.name), { ...order, timeoutMs: 500 });
	}
	await arrival;
}

/** The same, after the name was not in use for a long time. */
export function forgottenSender(world: NodeWorld, traffic: Traffic): Promise<void> {
	return latePacket(world, traffic, FORGOTTEN_MS);
}

/** A request has run, but its sender is suspended before the acknowledgement, and later sees no time pass. */
export async function longSuspension(world: NodeWorld, traffic: Traffic): Promise<void> {
	const { cluster } = world;
	const [sender, order] = await addPacketSender(world, traffic);
	const request = traffic.send(sender, order);
	const sent = traffic.sent.at(-1)!;
	const end = cluster.partition(order.to, sender.name, { oneWay: true });
	await cluster.until(() => sent.receivers.length > 0);
	cluster.suspend(sender.name);
	end();
	await cluster.sleep(FORGOTTEN_MS + world.below(30_000));
	cluster.resume(sender.name);
	await Promise.race([request, cluster.sleep(5_000)]);
}

export async function narrowPath(world: NodeWorld, traffic: Traffic): Promise<void> {
	const [sender, { name }] = world.running as [Instance, Instance];
	const end = world.cluster.link(sender.name, name, world.pick(NARROW_PATHS));
	const calls: Promise<Sent>[] = [];
	for (let i = 0; i < 150; i++) {
		calls.push(traffic.send(sender, { method: 'request', to: name, bytes: 3_000, reply: new Uint8Array(3_000) }));
		await world.cluster.sleep(200);
	}
	const settled = (await Promise.all(calls)).slice(50);
	const late = settled.filter(({ error, sentAt, settledAt }) => error || settledAt! - sentAt > 800).length;
	end();
	world.check('path-settles', late < 10, `${late} of 100 requests from ${sender.id} to ${name} took over 800 ms`);
}
