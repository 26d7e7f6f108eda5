// Finds out which members run Socket.IO servers, so that requests do not wait for the others.
// Each process is asked once: after that, membership replaces heartbeats.

import type { Mesh, MeshError } from '../mesh/index.ts';

const REPLY = 'socket.io';

export class RollCall {
	readonly #mesh: Mesh;
	readonly #topic: string;
	/** Whether each member is a server, or the question that is in flight. */
	readonly #members = new Map<string, boolean | Promise<boolean | undefined>>();

	constructor(mesh: Mesh, topic: string) {
		this.#mesh = mesh;
		this.#topic = topic;
		// Only servers ask, so the question also announces one that has started after its node.
		mesh.handle(topic, ({ from = '' }) => {
			this.noteServer(from);
			return REPLY;
		});
	}

	/** Whether the member is a server. If that is unknown, it is asked; undefined means that it did not reply. */
	isServer(name: string): boolean | Promise<boolean | undefined> {
		const known = this.#members.get(name);
		if (known !== undefined) return known;
		const asking = this.ask(name).then((isServer) => {
			if (this.#members.get(name) !== asking) return isServer;
			if (isServer === undefined) this.#members.delete(name);
			else this.#members.set(name, isServer);
			return isServer;
		});
		this.#members.set(name, asking);
		return asking;
	}

	/** The reply follows everything that the member has sent in response to earlier messages. */
	ask(name: string): Promise<boolean | undefined> {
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
	}
}
