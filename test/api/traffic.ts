// Numbered messages and requests: sends them, checks every delivery, and knows what has not arrived.

import { MeshError, type Message } from '../../src/mesh/index.ts';
import { type Instance, isRunning, type NodeWorld } from './world.ts';

export const MIB = 1_048_576;
/** Longer than any history, so that such a request ends only by its reply or by an error that is reported. */
export const PATIENT_MS = 600_000;
export const TOPICS = ['numbered', 'reports', 'exports'] as const;
export type Topic = (typeof TOPICS)[number];

export interface Order {
	readonly method: 'publish' | 'send' | 'request';
	/** `publish` ignores it. */
	readonly to: string;
	readonly bytes: number;
	readonly topic?: Topic;
	readonly timeoutMs?: number;
	readonly reply?: Uint8Array;
}

export interface Sent {
	readonly number: number;
	readonly sender: Instance;
	readonly order: Order;
	readonly sentAt: number;
	/** Whether the sender had called `leave`. */
	readonly wasLeaving: boolean;
	/** The processes that must receive it or emit `missed`. */
	readonly expected: readonly Instance[];
	/**
	 * The expected processes that took the sender for dead. If the sender ends before they meet again, nothing can report
	 * the loss to them.
	 */
	readonly cutOff: readonly Instance[];
	readonly receivers: Instance[];
	/** The time of the latest delivery. */
	receivedAt?: number;
	settledAt?: number;
	error?: MeshError;
}

/** What a subscriber or handler does with a message, after it has been recorded. */
export type Work = (topic: string) => unknown;

interface Peer {
	/** This process, and those that it has had as members. Replaced on each change. */
	met: readonly Instance[];
	/** The last number from each sender. */
	readonly last: Map<Instance, number>;
	/**
	 * For each `from` and `topic` of a `missed` event, the number of the first message sent after the latest such event.
	 */
	readonly missedBefore: Map<string, number>;
	/** When its `leave` began the announcement. */
	announcedAt?: number;
}

export class Traffic {
	readonly sent: Sent[] = [];
	readonly work: Map<Instance, Work> = new Map();
	/** One line for each `missed` event. */
	readonly missed: string[] = [];
	readonly #world: NodeWorld;
	readonly #peers = new Map<Instance, Peer>();

	constructor(world: NodeWorld) {
		this.#world = world;
	}

	/** Subscribes to all topics. Rejects when a delivery breaks an invariant. */
	listen(instance: Instance): Promise<never> {
		const { id, mesh } = instance;
		const peer: Peer = { met: [instance], last: new Map(), missedBefore: new Map() };
		this.#peers.set(instance, peer);
		mesh.on('missed', ({ from, topic }) => {
			peer.missedBefore.set(keyOf(from, topic), this.sent.length);
			this.missed.push(`${id} missed messages from ${from ?? 'any member'}`);
			this.#world.cluster.log(this.missed.at(-1)!);
		});
		mesh.on('event', ({ type }) => {
			if (type === 'leaving') peer.announcedAt = this.#world.cluster.now;
		});
		return new Promise((_, reject) => {
			const listener = (message: Message): unknown => {
				try {
					const { reply } = this.#receive(instance, peer, message).order;
					const work = this.work.get(instance)?.(message.topic);
					return work instanceof Promise ? work.then(() => reply) : reply;
				} catch (error) {
					// The error of a handler would only become its reply.
					return reject(error);
				}
			};
			for (const topic of TOPICS) {
				mesh.subscribe(topic, listener);
				mesh.handle(topic, listener);
			}
		});
	}

	/** Resolves when the call has settled. */
	async send(sender: Instance, order: Order): Promise<Sent> {
		const world = this.#world;
		const { method, to, bytes, topic = TOPICS[0], timeoutMs } = order;
		const { id, mesh } = sender;
		const number = this.sent.length;
		const expected = this.#expected(sender, order);
		const cutOff = expected.filter((each) => !isMember(each, sender.name));
		const [sentAt, wasLeaving] = [world.cluster.now, sender.isLeaving];
		const sent: Sent = { number, sender, order, sentAt, wasLeaving, expected, cutOff, receivers: [] };
		this.sent.push(sent);
		const data = dataOf(number, bytes);
		let told: number | undefined = 0;
		if (method === 'publish') told = (await mesh.publish(topic, data)).told;
		else if (method === 'send') told = (await mesh.send(to, topic, data)).told;
		else {
			const reply = await mesh.request(to, topic, data, { timeoutMs }).catch((error: unknown) => error);
			if (reply instanceof MeshError) sent.error = reply;
			else told = 1;
			world.check('no-uncaught-error', reply instanceof MeshError || !(reply instanceof Error), () => `${reply}`);
			this.#checkBusy(sent);
		}
		sent.settledAt = world.cluster.now;
		const delivered = sent.receivers.length - Number(method === 'publish' && sent.receivers.includes(sender));
		world.check(
			'acknowledged-is-delivered',
			(told ?? 0) <= delivered,
			() => `${number} of ${id}: told ${told}, delivered ${delivered}`,
		);
		return sent;
	}

	/** For when all views agree. Until then, only a delivery shows that a view has the current process of a name. */
	meetAll(): void {
		const { running } = this.#world;
		for (const instance of running) this.#peers.get(instance)!.met = running;
	}

	/** A running process that has neither received the message nor emitted `missed` for it, also if its sender has ended. */
	unaware({ number, sender, order, sentAt, wasLeaving, expected, cutOff, receivers }: Sent): Instance | undefined {
		// The guarantee excludes the last moment of a leave, in which only `told` shows a loss.
		if (wasLeaving && sentAt >= (this.#peers.get(sender)!.announcedAt ?? Number.POSITIVE_INFINITY)) return undefined;
		return expected.find((instance) => {
			if (receivers.includes(instance) || (cutOff.includes(instance) && !isRunning(sender))) return false;
			const { missedBefore } = this.#peers.get(instance)!;
			const keys = [sender.name, undefined].flatMap((from) => [keyOf(from, order.topic ?? TOPICS[0]), keyOf(from)]);
			const isReported = keys.some((key) => number < (missedBefore.get(key) ?? 0));
			return !isReported && isRunning(instance);
		});
	}

	#expected(sender: Instance, { method, to }: Order): readonly Instance[] {
		// A load can outlive the process that it drives.
		if (sender.process.loop.isKilled) return [];
		const { met } = this.#peers.get(sender)!;
		if (method === 'publish') return met;
		return method === 'send' && isMember(sender, to) ? met.filter(({ name }) => name === to) : [];
	}

	#receive(receiver: Instance, peer: Peer, message: Message): Sent {
		const world = this.#world;
		const number = Number.parseInt(String.fromCharCode(...message.bytes.subarray(0, 8)), 10);
		const sent = this.sent[number]!;
		const { sender, order, receivers } = sent;
		const what = (text: string) => (): string => `message ${number} from ${sender.id} to ${receiver.id} ${text}`;
		const isSame = dataOf(number, order.bytes).equals(message.bytes);
		world.check('acknowledged-is-delivered', isSame && message.from === sender.name, what('has changed'));
		world.check('at-most-once', !receivers.includes(receiver), what('arrived twice'));
		const to = order.method === 'publish' ? receiver.name : order.to;
		const isAddressed = to === receiver.name && !receivers.some(({ name }) => name === to);
		world.check('only-addressed-process', isAddressed, what('was for another process'));
		world.check('order-per-sender', number > (peer.last.get(sender) ?? -1), what('arrived after a later one'));
		if (!peer.last.has(sender)) this.#meet(sender, receiver);
		peer.last.set(sender, number);
		receivers.push(receiver);
		sent.receivedAt = world.cluster.now;
		this.#checkBusy(sent);
		return sent;
	}

	#meet(sender: Instance, receiver: Instance): void {
		const add = (to: Instance, other: Instance): void => {
			const peer = this.#peers.get(to)!;
			if (!peer.met.includes(other)) peer.met = [...peer.met, other];
		};
		add(sender, receiver);
		if (isMember(receiver, sender.name)) add(receiver, sender);
	}

	#checkBusy({ number, error, receivers }: Sent): void {
		const hasRun = error?.code === 'MESH_BUSY' && receivers.length > 0;
		this.#world.check('busy-request-is-not-run', !hasRun, () => `request ${number} ran, although ${error?.message}`);
	}
}

function keyOf(from: string | undefined, topic?: string): string {
	return JSON.stringify([from, topic]);
}

function dataOf(number: number, bytes: number): Buffer {
	return Buffer.alloc(bytes, `${number} `);
}

function isMember({ mesh }: Instance, name: string): boolean {
	const state = mesh.member(name)?.state;
	return state === 'alive' || state === 'suspect';
}
