// Finds free ports on loopback for the demo, starting with the default ones.

import { createSocket } from 'node:dgram';
import { connect } from 'node:net';
import { listenProblem } from '../doctor/port-holder.ts';

const HOST = '127.0.0.1';
const CONNECT_MS = 500;

/** The first port from `from` on that is free for TCP (and UDP if requested) and not in `taken`. Adds it to `taken`. */
export async function freePort(from: number, taken: Set<number>, options: { udp?: boolean } = {}): Promise<number> {
	for (let port = from; port < 65_536; port++) {
		if (taken.has(port) || (await listenProblem(HOST, port)) || (options.udp && !(await udpFree(port)))) continue;
		if (await answers(port)) continue;
		taken.add(port);
		return port;
	}
	throw new RangeError(`no free port above ${from}`);
}

/** On macOS and Windows, a bind to loopback succeeds beside a server on all addresses, and takes its connections. */
function answers(port: number): Promise<boolean> {
	const socket = connect({ host: HOST, port, signal: AbortSignal.timeout(CONNECT_MS) });
	return new Promise<boolean>((resolve) => {
		socket.once('connect', () => resolve(true));
		socket.on('error', () => resolve(false));
	}).finally(() => socket.destroy());
}

function udpFree(port: number): Promise<boolean> {
	return new Promise((resolve) => {
		const socket = createSocket('udp4');
		socket.once('error', () => socket.close(() => resolve(false)));
		socket.bind({ address: HOST, port, exclusive: true }, () => socket.close(() => resolve(true)));
	});
}
