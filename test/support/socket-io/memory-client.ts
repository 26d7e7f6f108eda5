// A client of a real Socket.IO server without a network, for simulated clusters.

import { EventEmitter } from 'node:events';
import type { Server } from './packages.ts';

const engines = new WeakMap<Server, EventEmitter>();

/** Replaces the Engine.IO server, so that `close` works without an HTTP server. */
export function bindMemoryEngine(io: Server): void {
	const engine = Object.assign(new EventEmitter(), { close: () => undefined });
	engines.set(io, engine);
	io.bind(engine);
}

export interface MemoryConnection {
	/** Passes a packet of Socket.IO to the server. */
	send(packet: string): void;
}

/** Opens a connection to the main namespace. */
export function openInMemory(
	io: Server,
	id: string,
	auth: object,
	onPacket: (packet: string, connection: MemoryConnection) => void,
): MemoryConnection {
	const connection = Object.assign(new EventEmitter(), {
		id,
		protocol: 4,
		readyState: 'open',
		transport: { writable: true },
		close(): void {
			connection.readyState = 'closed';
		},
		write: (packet: string): void => onPacket(packet, connection),
		send: (packet: string): void => void connection.emit('data', packet),
	});
	engines.get(io)!.emit('connection', connection);
	connection.send(`0${JSON.stringify(auth)}`);
	return connection;
}

/** Connects a client that acknowledges every event with its name. Returns the growing list of its events. */
export function connectInMemory(io: Server, name: string, auth: object = { name }): unknown[][] {
	const events: unknown[][] = [];
	openInMemory(io, name, auth, (packet, connection) => {
		const [, id, event] = /^2(\d*)(\[.*)$/s.exec(packet) ?? [];
		if (event) events.push(JSON.parse(event));
		if (id) connection.send(`3${id}${JSON.stringify([name])}`);
	});
	return events;
}
