// Floods a rate-limited service. Half of the clients send their limit, and half three times as much.

import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { randomBelow, seededRandom } from '../../src/base/index.ts';
import { LIMIT } from './limited-server.ts';
import { HOST } from './message-systems.ts';

/** The requests of this many clients are mixed, so that those of one client reach several processes at once. */
const CLIENTS_AT_ONCE = 20;

export interface FloodResult {
	/** The admissions to which the clients that send too much are entitled. */
	readonly due: number;
	readonly excess: number;
	/** Requests within the limit that got status 429. */
	readonly rejected: number;
	readonly p99Ms: number;
}

interface Client {
	readonly key: string;
	readonly sends: number;
	admitted: number;
}

let floods = 0;

/** Each connection has one request in flight, so their number sets the length of a turn. All begin at once. */
export async function flood(
	ports: readonly number[],
	connections: readonly number[],
	ms: number,
): Promise<FloodResult> {
	const sockets = await Promise.all(
		ports.flatMap((port, at) => Array.from({ length: connections[at]! }, () => open(port))),
	);
	const clients: Client[] = [];
	const requests = requestsOf(clients, performance.now() + ms);
	const latenciesMs: number[] = [];
	const send = async (socket: Socket): Promise<void> => {
		for (const client of requests) {
			const sentAt = performance.now();
			const status = await statusOf(socket, `/?key=${client.key}`);
			if (status !== 200 && status !== 429) throw new Error(`a request got the status ${status}`);
			if (status === 200) client.admitted++;
			latenciesMs.push(performance.now() - sentAt);
		}
		socket.destroy();
	};
	await Promise.all(sockets.map(send));
	const sum = (of: (client: Client) => number): number => clients.reduce((total, client) => total + of(client), 0);
	return {
		due: sum(({ sends }) => (sends > LIMIT ? LIMIT : 0)),
		excess: sum(({ admitted }) => Math.max(admitted - LIMIT, 0)),
		rejected: sum(({ admitted }) => Math.max(LIMIT - admitted, 0)),
		p99Ms: latenciesMs.sort((a, b) => a - b)[Math.floor(latenciesMs.length * 0.99)]!,
	};
}

/** Adds new clients to the list until the time is over, and yields each once for each of its requests. */
function* requestsOf(clients: Client[], endsAt: number): Generator<Client> {
	const random = seededRandom(1);
	const prefix = `flood${floods++}`;
	while (performance.now() < endsAt) {
		const mixed: Client[] = [];
		for (let i = 0; i < CLIENTS_AT_ONCE; i++) {
			const client = { key: `${prefix}-${clients.length}`, sends: i % 2 ? 3 * LIMIT : LIMIT, admitted: 0 };
			clients.push(client);
			for (let sent = 0; sent < client.sends; sent++) mixed.splice(randomBelow(random, mixed.length + 1), 0, client);
		}
		yield* mixed;
	}
}

/** Resolves when the server has accepted the connection. A busy server accepts only one connection per turn. */
async function open(port: number): Promise<Socket> {
	const socket = connect(port, HOST).setEncoding('latin1');
	await statusOf(socket, '/unlimited');
	return socket;
}

/** A response is small enough to arrive in one piece. */
async function statusOf(socket: Socket, path: string): Promise<number> {
	socket.write(`GET ${path} HTTP/1.1\r\nhost: localhost\r\n\r\n`);
	const [response] = await once(socket, 'data');
	return Number(response.split(' ', 2)[1]);
}
