// Socket.IO's cluster adapter over mesh messages. Membership events remove ended servers without a timeout.

import {
	type Adapter,
	ClusterAdapterWithHeartbeat,
	type ClusterMessage,
	type ClusterResponse,
	MessageType,
} from 'socket.io-adapter';
import type { Mesh, Message } from '../mesh/index.ts';
import { type Member, utf8, xxHash32 } from '../swim/index.ts';
import { decodePayload, encodePayload } from './payload.ts';

/** Options of {@link createAdapter}. */
export interface AdapterOptions {
	/** Prefix of the adapter's topics, up to 119 bytes. Separates applications in one mesh. Default `socket.io`. */
	readonly key?: string | undefined;
}

/**
 * Creates the argument of `io.adapter()`. Broadcasts, acknowledgements, `fetchSockets` and `serverSideEmit` then reach
 * the Socket.IO servers of all members. Connection state recovery is not supported.
 * @throws {TypeError} if `mesh` is not a running node, or is in a Serf cluster.
 */
export function createAdapter(mesh: Mesh, { key = 'socket.io' }: AdapterOptions = {}): typeof Adapter {
	if (typeof mesh?.send !== 'function')
		throw new TypeError(`createAdapter: ${String(mesh)} is not a mesh; pass the result of await createMesh()`);
	if (mesh.options.compat === 'serf' || mesh.options.extensions === false)
		throw new TypeError("createAdapter: needs ordered messages; remove compat: 'serf' and extensions: false");
	return class extends MeshAdapter {
		constructor(namespace: Namespace) {
			super(namespace, mesh, key);
		}
	};
}

interface Namespace {
	readonly name: string;
}

class MeshAdapter extends ClusterAdapterWithHeartbeat {
	readonly #mesh: Mesh;
	readonly #topic: string;
	/** The member of each other adapter, by its uid. */
	readonly #members = new Map<string, string>();
	readonly #subscriptions: readonly (() => void)[];

	constructor(namespace: Namespace, mesh: Mesh, key: string) {
		super(namespace, {});
		this.#mesh = mesh;
		// A hash, because the name of a namespace can be longer than a topic.
		this.#topic = `${key}#${xxHash32(utf8(namespace.name)).toString(16)}`;
		const announce = ({ name }: Member): void => this.#signal(name, MessageType.INITIAL_HEARTBEAT);
		const remove = ({ name }: Member): void => this.#remove(name);
		this.#subscriptions = [
			mesh.subscribe(this.#topic, (message) => this.#receive(message)),
			mesh.on('dead', remove),
			mesh.on('leave', remove),
			mesh.on('restart', remove),
			mesh.on('restart', announce),
			mesh.on('join', announce),
		];
		super.init();
	}

	override init(): void {
		// The constructor announces the adapter, because Socket.IO up to 4.8.1 never calls this method.
	}

	override close(): void {
		super.close();
		for (const unsubscribe of this.#subscriptions) unsubscribe();
	}

	/** Resolves at once: local clients receive a broadcast only afterwards, and must not wait for the slowest member. */
	protected override async doPublish(message: ClusterMessage): Promise<string> {
		void this.#send(message);
		return '';
	}

	protected override async doPublishResponse(requester: string, response: ClusterResponse): Promise<void> {
		const member = this.#members.get(requester);
		if (member !== undefined) await this.#send(response, member);
	}

	async #send(message: ClusterMessage | ClusterResponse, to?: string): Promise<void> {
		try {
			const bytes = encodePayload(message);
			await (to === undefined ? this.#mesh.publish(this.#topic, bytes) : this.#mesh.send(to, this.#topic, bytes));
		} catch (error) {
			// The base class would hide the error.
			process.emitWarning(`a Socket.IO message was not sent to other servers: ${error}`, {
				code: 'MESH_MESSAGES_DROPPED',
			});
		}
	}

	#signal(to: string, type: MessageType.INITIAL_HEARTBEAT | MessageType.HEARTBEAT): void {
		void this.#send({ type, uid: this.uid, nsp: this.nsp.name }, to);
	}

	#receive({ from = '', bytes }: Message): void {
		const message = decodePayload(bytes, this.uid) as ClusterMessage | undefined;
		if (message === undefined || message.nsp !== this.nsp.name) return;
		if (message.type === MessageType.ADAPTER_CLOSE) this.#members.delete(message.uid);
		else this.#members.set(message.uid, from);
		if (message.type === MessageType.INITIAL_HEARTBEAT) {
			// The base class would respond to all members.
			this.#signal(from, MessageType.HEARTBEAT);
			this.onMessage({ ...message, type: MessageType.HEARTBEAT });
		} else this.onMessage(message);
	}

	#remove(name: string): void {
		for (const [uid, member] of this.#members) {
			if (member !== name) continue;
			this.#members.delete(uid);
			this.onMessage({ type: MessageType.ADAPTER_CLOSE, uid, nsp: this.nsp.name });
		}
	}
}
