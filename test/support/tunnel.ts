// A TCP tunnel on loopback whose connections can go silent, as when the host behind it is lost.

import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

export interface Tunnel {
	/** `host:port` */
	readonly address: string;
	/** How many connections it has accepted. */
	connections(): number;
	/** The existing connections stay open, but forward nothing. New ones work. */
	silence(): void;
	close(): void;
}

/** `target`: `127.0.0.1:port`. */
export async function openTunnel(target: string): Promise<Tunnel> {
	const pairs: Socket[][] = [];
	const server = createServer((client) => {
		const upstream = connect(Number(target.split(':')[1]), '127.0.0.1');
		for (const socket of [client, upstream]) socket.on('error', () => undefined);
		client.pipe(upstream).pipe(client);
		pairs.push([client, upstream]);
	});
	await once(server.listen(0, '127.0.0.1'), 'listening');
	return {
		address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
		connections: () => pairs.length,
		silence() {
			for (const socket of pairs.flat()) socket.unpipe().resume();
		},
		close() {
			server.close();
			for (const socket of pairs.flat()) socket.destroy();
		},
	};
}
