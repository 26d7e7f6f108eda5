// The baseline for gossip cost: UDP sockets that only send packets to each other and echo them.

import { createSocket, type Socket } from 'node:dgram';
import { setTimeout } from 'node:timers/promises';

export interface Echo {
	readonly nodes: number;
	/** Packet rate and size per socket. Half of the packets are echoes. */
	readonly packetsPerS: number;
	readonly packetBytes: number;
}

export interface RunningEcho {
	/** Total packets sent so far. */
	readonly packets: number;
}

/** Sends until the process exits. The sockets' timers are staggered, like those of real nodes. */
export async function startEcho({ nodes, packetsPerS, packetBytes }: Echo): Promise<RunningEcho> {
	const periodMs = 2_000 / packetsPerS;
	const request = new Uint8Array(packetBytes);
	const reply = new Uint8Array(packetBytes).fill(1);
	const sockets = Array.from({ length: nodes }, () => {
		const socket = createSocket({ type: 'udp4', lookup: (host, _, callback) => callback(null, host, 4) });
		socket.on('message', (message, from) => {
			if (message[0] === 1) return;
			running.packets++;
			socket.send(reply, from.port, from.address);
		});
		// With a synchronous lookup, the socket is bound when `bind` returns.
		return socket.bind(0, '127.0.0.1');
	});
	const ports = sockets.map((socket) => socket.address().port);
	const running = { packets: 0 };
	const ask = (socket: Socket): void => {
		running.packets++;
		socket.send(request, ports[Math.floor(Math.random() * nodes)] as number, '127.0.0.1');
	};
	for (const socket of sockets) {
		await setTimeout((Math.random() * 2 * periodMs) / nodes);
		setInterval(ask, periodMs, socket);
	}
	return running;
}
