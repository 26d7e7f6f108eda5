// Messages: each process sends numbered bursts of all kinds and sizes, and every delivery is checked.

import { CHANNEL_LIMITS } from '../../../src/mesh/channels/limits.ts';
import type { Message } from '../../../src/mesh/index.ts';
import type { Area, Instance, NodeWorld } from '../world.ts';

const TOPIC = 'numbered';
const MIB = 1_048_576;

interface Sent {
	readonly sender: Instance;
	/** Undefined for all members. */
	readonly to: string | undefined;
	readonly length: number;
	readonly receivers: Instance[];
}

class Traffic {
	readonly #world: NodeWorld;
	readonly #sent: Sent[] = [];
	/** The last number by sender and receiver. */
	readonly #last = new Map<string, number>();

	constructor(world: NodeWorld) {
		this.#world = world;
	}

	/** Resolves to the processes that have received the message. */
	async send(
		sender: Instance,
		method: 'publish' | 'send' | 'request',
		to: string,
		length: number,
	): Promise<Instance[]> {
		const world = this.#world;
		const { id, mesh } = sender;
		const receivers: Instance[] = [];
		const number = this.#sent.push({ sender, to: method === 'publish' ? undefined : to, length, receivers }) - 1;
		const data = Buffer.alloc(length, `${number} `);
		const methods = {
			publish: () => mesh.publish(TOPIC, data),
			send: () => mesh.send(to, TOPIC, data),
			request: async () => ({
				told: await mesh.request(to, TOPIC, data).then(
					() => 1,
					() => 0,
				),
			}),
		};
		const { told = 0 } = await methods[method]();
		const delivered = receivers.filter((each) => method !== 'publish' || each !== sender).length;
		world.check(
			'acknowledged-is-delivered',
			told <= delivered,
			`${number} of ${id}: told ${told}, delivered ${delivered}`,
		);
		return receivers;
	}

	receive(receiver: Instance, { from, bytes }: Message): void {
		const world = this.#world;
		const number = Number.parseInt(String.fromCharCode(...bytes.subarray(0, 8)), 10);
		const { sender, to = receiver.name, length, receivers } = this.#sent[number]!;
		const pair = `${sender.id} to ${receiver.id}`;
		const what = `message ${number} from ${pair}`;
		const isIntact = from === sender.name && Buffer.alloc(length, `${number} `).equals(bytes);
		world.check('acknowledged-is-delivered', isIntact, `${what} has changed`);
		world.check('at-most-once', !receivers.includes(receiver), `${what} arrived twice`);
		const isAddressed = to === receiver.name && !receivers.some(({ name }) => name === to);
		world.check('only-addressed-process', isAddressed, `${what} was for another process`);
		world.check(
			'order-per-sender',
			number > (this.#last.get(pair) ?? -1),
			`${what} arrived after ${this.#last.get(pair)}`,
		);
		this.#last.set(pair, number);
		receivers.push(receiver);
	}
}

export function messages(world: NodeWorld): Area {
	if (!world.hasMessages || world.options.compat === 'serf') return {};
	const traffic = new Traffic(world);
	return {
		started(instance) {
			const { mesh } = instance;
			mesh.subscribe(TOPIC, (message) => traffic.receive(instance, message));
			// The error of a handler would only become its reply.
			const failure = new Promise((_, reject) => {
				mesh.handle(TOPIC, (message) => (async () => traffic.receive(instance, message))().catch(reject));
			});
			const send = (): Promise<unknown> =>
				traffic.send(
					instance,
					world.pick(['publish', 'send', 'request']),
					world.pick(mesh.members).name,
					world.pick(sizes),
				);
			const sizes = world.pick([[10], [10, 10, 1_250], [10, 10, 10, 5_000]]);
			const burst = (): Promise<unknown> => Promise.all(Array.from({ length: 1 + world.below(5) }, send));
			return Promise.all([failure, world.repeat(instance, 1_200, burst)]);
		},
		scenes: { stalledThirdMember: () => stalledThirdMember(world, traffic) },
	};
}

async function stalledThirdMember(world: NodeWorld, traffic: Traffic): Promise<void> {
	const { cluster } = world;
	const [sender, healthy, stalled] = world.running as [Instance, Instance, Instance];
	cluster.pause(stalled.name);
	const filler = new Uint8Array(MIB);
	for (let i = world.pick([0, 20]); i > 0; i--) void sender.mesh.send(stalled.name, 'filler', filler);
	const sent: Promise<Instance[]>[] = [];
	for (let burst = 0; burst < 4; burst++) {
		for (let i = 0; i < 300; i++) sent.push(traffic.send(sender, i % 20 ? 'publish' : 'request', healthy.name, 10));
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
	const lost = (await Promise.all(sent)).filter((receivers) => !receivers.includes(healthy)).length;
	world.check('members-are-isolated', lost === 0, `${healthy.id} lost ${lost} messages while ${stalled.id} was paused`);
	await world.eventually(
		'memory-within-limits',
		30_000,
		() => sender.mesh.status.sizes.queuedBytes !== 0 && 'the queues are not empty',
	);
}
