// Finds out which members run Socket.IO servers, so that requests do not wait for the others.
// Each process is asked until it replies: after that, membership replaces heartbeats.

import { internalsOf, type Mesh, type MeshError } from '../mesh/index.ts';

const REPLY = 'socket.io';
const RETRY_MS = 100;
const RETRY_MS_MAX = 2_000;

export class ServerLookup {
	readonly #mesh: Mesh;
	readonly #topic: string;
	readonly #onNoServer: ((name: string) => void) | undefined;
	/** Whether each member is a server, or the question that is in flight. */
	readonly #members = new Map<string, boolean | Promise<boolean | undefined>>();
	/**
	 * The members that may not know of this server yet, each with a symbol that identifies the latest call of `greet`.
	 */
	readonly #greetings = new Map<string, symbol>();

	/** `onNoServer` is called when a member turns out to be no server. */
	constructor(mesh: Mesh, topic: string, onNoServer?: (name: string) => void) {
		this.#mesh = mesh;
		this.#topic = topic;
		this.#onNoServer = onNoServer;
		// Only servers ask, so the question also announces one that has started after its node.
		mesh.handle(topic, ({ from = '' }) => {
			this.noteServer(from);
			return REPLY;
		});
	}

	/**
	 * Sends requests to a process that is new to this node until it replies, even if it is already known to be a server.
	 * That process may have asked this node before this server existed. Only the request then shows it that this node is
	 * a server now.
	 */
	async greet(name: string): Promise<void> {
		const { scope } = internalsOf(this.#mesh);
		const greeting = Symbol(name);
		this.#greetings.set(name, greeting);
		const isCurrent = (): boolean => this.#greetings.get(name) === greeting && !scope.isClosed;
		for (let delayMs = RETRY_MS; isCurrent(); delayMs = Math.min(2 * delayMs, RETRY_MS_MAX)) {
			const reply = await (this.#members.get(name) === true ? this.#ask(name) : this.isServer(name));
			if (reply === undefined) await scope.sleep(delayMs);
			else if (isCurrent()) this.#greetings.delete(name);
		}
	}

	/** Whether the member is a server. If that is unknown, it is asked; undefined means that it did not reply. */
	isServer(name: string): boolean | Promise<boolean | undefined> {
		const known = this.#members.get(name);
		if (known !== undefined) return known;
		const asking = this.#ask(name).then((isServer) => {
			if (this.#members.get(name) !== asking) return isServer;
			if (isServer === undefined) this.#members.delete(name);
			else this.#members.set(name, isServer);
			if (isServer === false) this.#onNoServer?.(name);
			return isServer;
		});
		this.#members.set(name, asking);
		return asking;
	}

	#ask(name: string): Promise<boolean | undefined> {
		return this.#mesh.request(name, this.#topic).then(
			// The application may have a handler for all topics.
			(reply) => reply.text() === REPLY,
			({ code }: MeshError) => (code === 'MESH_NO_HANDLER' || code === 'MESH_HANDLER_FAILED' ? false : undefined),
		);
	}

	noteServer(name: string): void {
		this.#members.set(name, true);
	}

	forget(name: string): void {
		this.#members.delete(name);
		this.#greetings.delete(name);
	}
}
