// The loads of heavy histories, and what each must achieve while no fault happens beside it.

import { CHANNEL_LIMITS } from '../../src/mesh/channels/limits.ts';
import { type Load, lostBy, repeat, type Stage } from './stage.ts';
import { awaitingSender, slowTopic } from './topic-loads.ts';
import { MIB, type Order, PATIENT_MS, type Sent } from './traffic.ts';
import type { Instance } from './world.ts';

export { hungTopics } from './topic-loads.ts';

async function checkArrival(stage: Stage, calls: Promise<Sent>[], receivers: readonly Instance[]): Promise<void> {
	const sent = await Promise.all(calls);
	for (const receiver of receivers) {
		const lost = lostBy(receiver, sent);
		stage.check('queued-is-delivered', lost === 0, `${receiver.id} lost ${lost} of ${sent.length} messages`);
	}
}

/** Asynchronous work on one message at a time. */
function makeSlow({ world, traffic, ended }: Stage, instance: Instance, ms: number): void {
	let queue = Promise.resolve();
	let isSlow = true;
	void ended.then(() => {
		isSlow = false;
	});
	world.cluster.log(`${instance.id} takes ${ms} ms for each message`);
	traffic.work.set(instance, () => {
		queue = queue.then(() => (isSlow ? instance.process.sleep(ms) : undefined));
		return queue;
	});
}

export const burst: Load = (stage) => {
	const [sender, receiver] = stage.cast;
	const isForAll = stage.cast.length <= 4 && stage.world.chance(0.5);
	const order: Order = { method: isForAll ? 'publish' : 'send', to: receiver.name, bytes: 7 };
	return checkArrival(stage, repeat(stage, sender, 50_000, order), isForAll ? stage.cast : [receiver]);
};

/** Subscribers that use the CPU, for longer than a lease lasts. */
export const blockingSubscribers: Load = async (stage) => {
	const { world, traffic, cast } = stage;
	const receivers = cast.slice(1, 5);
	const ms = world.pick([1, 4, 20, 100, 200]);
	for (const each of receivers) traffic.work.set(each, () => each.process.loop.block(ms));
	const count = Math.ceil(world.pick([3_500, 7_000]) / ms);
	const flood = ({ name }: Instance): Promise<Sent>[] =>
		repeat(stage, cast[0], count, { method: 'send', to: name, bytes: 10 });
	await Promise.all(receivers.map((receiver) => checkArrival(stage, flood(receiver), [receiver])));
};

/** The largest message, in one direction or both, often on a link that needs longer for it than a lease lasts. */
export const largeMessages: Load = async (stage) => {
	const { world, cast, ended } = stage;
	const [a, b] = cast;
	const names = cast.map(({ name }) => name);
	if (world.chance(0.7)) void ended.then(world.cluster.link(a.name, names, { bytesPerSecond: world.pick([1e6, 3e6]) }));
	const transfer = (sender: Instance, receivers: readonly Instance[]): Promise<void> => {
		const method = receivers.length > 1 ? 'publish' : 'send';
		const send = (bytes: number): Promise<Sent> =>
			stage.traffic.send(sender, { method, to: receivers[0]!.name, bytes });
		return checkArrival(stage, [10, CHANNEL_LIMITS.dataBytes, 10, 100_000, MIB].map(send), receivers);
	};
	await Promise.all([transfer(a, cast.length <= 4 ? cast : [b]), world.chance(0.5) && transfer(b, [a])]);
};

/** More replies than a queue holds, in one direction or both. */
export const largeReplies: Load = async (stage) => {
	const { world, traffic } = stage;
	const [a, b] = stage.cast;
	const [count, bytes] = world.pick([
		[6, CHANNEL_LIMITS.dataBytes],
		[160, MIB / 4],
		[900, 48_000],
	] as const);
	const ms = world.pick([undefined, 0, 300]);
	const reply = new Uint8Array(bytes);
	const ask = (from: Instance, to: Instance): Promise<Sent>[] => {
		if (ms !== undefined) traffic.work.set(to, () => to.process.sleep(ms));
		return repeat(stage, from, count, { method: 'request', to: to.name, bytes: 10, timeoutMs: PATIENT_MS, reply });
	};
	const calls = [...ask(a, b), ...(world.chance(0.4) ? ask(b, a) : [])];
	let pending = calls.length;
	const settled = Promise.all(calls.map((call) => call.then(() => pending--)));
	await Promise.race([settled, world.cluster.sleep(15_000 + (2 * count * bytes) / stage.bytesPerMs)]);
	stage.check('request-fails-promptly', pending === 0, `${pending} requests for ${bytes} bytes are pending`);
};

/** In a large cluster, more than the receiver can hold. */
export const manySenders: Load = (stage) => {
	const [receiver, ...senders] = stage.cast;
	const isLarge = senders.length >= 34 || stage.world.chance(0.3);
	const [count, bytes] = isLarge
		? [1, CHANNEL_LIMITS.dataBytes]
		: stage.world.pick([[1_000, 10] as const, [20, 50_000] as const]);
	const calls = senders.flatMap((sender) => repeat(stage, sender, count, { method: 'send', to: receiver.name, bytes }));
	return checkArrival(stage, calls, [receiver]);
};

/** More than a queue holds, so that some is dropped and has to be reported. */
export const overflow: Load = async (stage) => {
	const { world, cast } = stage;
	const [sender, receiver] = cast;
	if (world.chance(0.5)) makeSlow(stage, receiver, 20);
	const calls = Array.from({ length: 90 }, () => {
		const method = world.pick(['send', 'send', 'request'] as const);
		return stage.traffic.send(sender, { method, to: receiver.name, bytes: MIB / 4, timeoutMs: PATIENT_MS });
	});
	const { queuedBytes = Number.NaN } = sender.mesh.status.sizes;
	stage.check(
		'memory-within-limits',
		queuedBytes <= CHANNEL_LIMITS.queueBytes + MIB,
		`${queuedBytes} bytes are queued`,
	);
	await Promise.race([Promise.all(calls), world.cluster.sleep(15_000 + (20 * MIB) / stage.bytesPerMs)]);
};

/** Slow members make progress, so nothing expires. In a large cluster, their queues reach the sender's total limit. */
export const slowMembers: Load = async (stage) => {
	const { world, traffic, cast, ended } = stage;
	const [sender, healthy, ...others] = cast;
	const first = traffic.sent.length;
	const calls: Promise<Sent>[] = [];
	for (const slow of others.slice(0, 9)) {
		if (others.length < 9 && world.chance(0.5)) makeSlow(stage, slow, 10);
		else void ended.then(world.cluster.link(sender.name, slow.name, { bytesPerSecond: 500_000 }));
		calls.push(...repeat(stage, sender, 15, { method: 'send', to: slow.name, bytes: MIB }));
	}
	const [tiny, bytes] = cast.length > 12 ? [30, MIB] : [300, 200_000];
	for (let round = 0; round < 8; round++) {
		calls.push(...repeat(stage, sender, tiny, { method: 'publish', to: '', bytes: 7 }));
		calls.push(traffic.send(sender, { method: 'send', to: healthy.name, bytes }));
		await sender.process.sleep(200);
	}
	const sent = traffic.sent.slice(first).filter((each) => each.sender === sender && each.expected.includes(healthy));
	// The data for the slow members shares the sender's link.
	await Promise.race([Promise.all(calls), world.cluster.sleep(2_000 + (20 * MIB) / stage.bytesPerMs)]);
	const lost = lostBy(healthy, sent);
	stage.check('members-are-isolated', lost === 0, `${healthy.id} lacks ${lost} messages while others are slow`);
};

export const slowTopics: Load = (stage) => {
	const { world } = stage;
	// The largest messages reach the memory limit of their topic.
	const [count, bytes] = world.pick([
		[1_100, 10],
		[1_100, 10],
		[24, MIB],
		[18, CHANNEL_LIMITS.dataBytes],
	] as const);
	return world.chance(0.5) ? slowTopic(stage) : awaitingSender(stage, count, bytes);
};

/** Far more requests than a handler that uses the CPU can answer within their timeout. */
export const expiredRequests: Load = async (stage) => {
	const { world, traffic } = stage;
	const [sender, receiver] = stage.cast;
	traffic.work.set(receiver, () => receiver.process.loop.block(2));
	const [bytes, timeoutMs] = [world.pick([10, 2_000]), world.pick([300, 1_000])];
	const sent = await Promise.all(
		repeat(stage, sender, 3_000, { method: 'request', to: receiver.name, bytes, timeoutMs }),
	);
	// What is already in the socket's buffer cannot be recalled.
	const limitMs = timeoutMs + 1_000 + CHANNEL_LIMITS.windowBytes / stage.bytesPerMs;
	await world.cluster.sleep(limitMs);
	const late = sent.filter(({ sentAt, receivedAt = sentAt }) => receivedAt - sentAt > limitMs).length;
	stage.check(
		'expired-request-is-not-run',
		late === 0,
		`${late} requests ran on ${receiver.id} long after their timeout`,
	);
};
