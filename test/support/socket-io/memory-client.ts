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

/** Connects a client that acknowledges every event with its name. Returns the growing list of its events. */
export function connectInMemory(io: Server, name: string, auth: object = { name }): unknown[][] {
	const events: unknown[][] = [];
	const connection = Object.assign(new EventEmitter(), {
		id: name,
		protocol: 4,
		readyState: 'open',
		transport: { writable: true },
		close(): void {
			connection.readyState = 'closed';
		},
		write(packet: string): void {
			const [, id, event] = /^2(\d*)(\[.*)$/s.exec(packet) ?? [];
			if (event) events.push(JSON.parse(event));
			if (id) connection.emit('data', `3${id}${JSON.stringify([name])}`);
		},
	});
	engines.get(io)!.emit('connection', connection);
	connection.emit('data', `0${JSON.stringify(auth)}`);
	return events;
}
