// A seeded sequence of operations on three servers, and everything that its clients and callers observe.

import { seededRandom } from '../../../../src/base/index.ts';
import type { Client, Deployment } from '../../../support/socket-io/deployment.ts';
import { type Namespace, namesOf, type Operator, type Socket } from '../../../support/socket-io/packages.ts';
import { PATIENT_MS, responsesOf } from './scenario.ts';

const SERVERS = ['a', 'b', 'c'];
const NAMESPACES = ['/', '/', '/team-1', '/team-2'];
const ROOMS = ['red', 'green', 'blue'];
const VALUES = [1, 'text', null, { list: [1, { deep: true }] }, Buffer.of(1, 2), { file: Buffer.alloc(3_000, 'x') }];

/** The sequence depends on the seed, and on which clients are connected. */
export async function runSequence(deployment: Deployment, seed: number, steps: number): Promise<unknown[]> {
	const sequence = new Sequence(deployment, seed);
	for (const name of SERVERS) await sequence.start(name);
	const observed = [];
	for (let step = 0; step < steps; step++) observed.push([step, await sequence.step(), await deployment.received()]);
	return observed;
}

class Sequence {
	readonly #deployment: Deployment;
	readonly #random: ReturnType<typeof seededRandom>;
	#clients: Client[] = [];
	#count = 0;

	constructor(deployment: Deployment, seed: number) {
		this.#deployment = deployment;
		this.#random = seededRandom(seed);
	}

	async start(name: string): Promise<void> {
		const prepare = (namespace: Namespace): void => {
			namespace.on('name', (done: (name: string) => void) => done(name));
			namespace.on('connection', (socket) => {
				const client = socket.handshake.auth.name;
				socket.broadcast.emit('online', client);
				// When several clients leave at once, each server sees them in another order.
				socket.on('disconnect', () => socket.data === 'alone' && namespace.emit('offline', client));
			});
		};
		await this.#deployment.start(name, (io) => {
			prepare(io.sockets);
			io.sockets.on('new_namespace', prepare);
		});
	}

	/** Returns the name of the action and its result. */
	async step(): Promise<unknown> {
		this.#clients = this.#clients.filter(({ client }) => client.connected);
		if (this.#clients.length < 4 || this.#random.uint32() % 6 === 0) {
			const name = `${this.#pick(SERVERS)}${++this.#count}`;
			this.#clients.push(await this.#deployment.connect(name, this.#rooms(), this.#pick(NAMESPACES)));
			return ['connect', name];
		}
		const { socket } = this.#pick(this.#clients);
		// Without a pause before the action, so that their order is tested.
		for (let count = this.#random.uint32() % 4; count > 0; count--)
			this.#operator(socket, true).emit('event', ++this.#count, this.#pick(VALUES));
		const [name, action] = this.#pick(Object.entries(this.#actions(socket)));
		return [name, socket.handshake.auth.name, await action()];
	}

	#actions(socket: Socket): Record<string, () => unknown> {
		const server = socket.handshake.auth.name[0]!;
		return {
			join: () => void socket.join(this.#rooms()),
			leave: () => void socket.leave(this.#pick(ROOMS)),
			emit: () => void socket.emit('direct', this.#pick(VALUES)),
			socketsJoin: () => this.#operator(socket, true).socketsJoin(this.#pick(ROOMS)),
			socketsLeave: () => this.#operator(socket, true).socketsLeave(this.#pick(ROOMS)),
			disconnectSockets: () => this.#operator(socket, true).to(this.#pick(ROOMS)).disconnectSockets(),
			emitWithAck: () => responsesOf(this.#operator(socket, false).timeout(PATIENT_MS).emitWithAck('who')),
			serverSideEmit: () => responsesOf(socket.nsp.serverSideEmitWithAck('name')),
			fetchSockets: async () => namesOf(await this.#operator(socket, true).fetchSockets()),
			disconnect: () => {
				socket.data = 'alone';
				socket.disconnect();
			},
			restart: async () => {
				// The last events of a closing server need not reach its own clients.
				const received = await this.#deployment.received();
				await this.#deployment.stop(server);
				await this.start(server);
				return received;
			},
		};
	}

	#operator(socket: Socket, mayBeLocal: boolean): Operator {
		const operator = this.#pick<Operator>([socket.nsp, socket.broadcast]).to(this.#rooms());
		const selected = operator.except(this.#pick([[], [], this.#rooms()]));
		return mayBeLocal && this.#random.uint32() % 6 === 0 ? selected.local : selected;
	}

	#rooms(): string[] {
		return ROOMS.filter(() => this.#random.uint32() % 3 === 0);
	}

	#pick<T>(values: readonly T[]): T {
		return values[this.#random.uint32() % values.length]!;
	}
}
