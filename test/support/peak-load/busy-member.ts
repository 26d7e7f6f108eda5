// The busy member of a peak-load cell, and the clients of its HTTP server.

import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { createMesh } from '../../../src/exports/mesh.ts';
import { blockTurn } from '../long-turns.ts';
import { addressOf, type Cell, HOST, nodeOptions } from './cell.ts';

export interface BusyAddresses {
	readonly gossip: string;
	readonly httpPort: number;
}

const REQUEST_WORK_MS = 1;
const REQUEST = 'GET / HTTP/1.1\r\nhost: localhost\r\n\r\n';

/** Prints its addresses. After a message from its parent, it becomes busy, and sends the length of each turn. */
export async function runBusyMember(name: string, seeds: readonly string[], cell: Cell): Promise<void> {
	const mesh = await createMesh({ ...nodeOptions(name, seeds, cell), udpSockets: cell.udpSockets });
	mesh.handle('get', () => 'value');
	const server = createServer({ keepAliveTimeout: 0 }, (_, response) => {
		const doneAt = performance.now() + REQUEST_WORK_MS;
		while (performance.now() < doneAt);
		response.end();
	});
	await once(server.listen(0, HOST), 'listening');
	const addresses: BusyAddresses = { gossip: addressOf(mesh), httpPort: (server.address() as AddressInfo).port };
	console.log(JSON.stringify(addresses));
	await once(process, 'message');
	for (;;) {
		const startedAt = performance.now();
		if ('turnMs' in cell.load) blockTurn('even', cell.load.turnMs);
		await new Promise(setImmediate);
		process.send?.(performance.now() - startedAt);
	}
}

/** Keeps one request in flight on each connection. All are opened first, because a busy server accepts one per turn. */
export async function runClients(port: number, connections: number): Promise<void> {
	const sockets: Socket[] = [];
	while (sockets.length < connections) {
		const socket = connect(port, HOST);
		socket.write(REQUEST);
		await once(socket, 'data');
		sockets.push(socket);
	}
	// A response is small enough to arrive in one piece.
	for (const socket of sockets) socket.on('data', () => socket.write(REQUEST)).write(REQUEST);
	console.log(JSON.stringify({ connections }));
}
