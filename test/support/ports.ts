// Finds loopback ports that are free for both UDP and TCP.

import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { createServer, type Server } from 'node:net';

/** The blocks end below 32768, from which the kernel assigns ports to any process that asks for port 0. */
const FIRST_PORT = 20_000;
const BLOCKS = 120;
const BLOCK_SIZE = 100;

/** The unused part of this process's latest block. */
let block = { next: 0, end: 0 };
let reserving: Promise<void> | undefined;

/** Returns a port that no other test receives while this process runs, even while nothing listens on it. */
export function freePort(): Promise<number> {
	return freePorts(1);
}

/** Like `freePort`, but returns the first of `count` consecutive ports. */
export async function freePorts(count: number): Promise<number> {
	if (count >= BLOCK_SIZE) throw new RangeError(`freePorts: ${count} ports exceed a block of ${BLOCK_SIZE - 1}`);
	for (;;) {
		while (block.next + count > block.end) {
			reserving ??= reserveBlock();
			await reserving;
		}
		const first = block.next;
		block.next += count;
		const areFree = await Promise.all(Array.from({ length: count }, (_, index) => isFree(first + index)));
		if (!areFree.includes(false)) return first;
	}
}

/** Tries to reserve a random block, by listening on its first port until this process ends. */
async function reserveBlock(): Promise<void> {
	const first = FIRST_PORT + randomInt(BLOCKS) * BLOCK_SIZE;
	const server = await listenOn(first);
	server?.unref();
	if (server) block = { next: first + 1, end: first + BLOCK_SIZE };
	reserving = undefined;
}

async function isFree(port: number): Promise<boolean> {
	const server = await listenOn(port);
	if (!server) return false;
	await new Promise((resolve) => server.close(resolve));
	return isFreeForPackets(port);
}

/** Resolves to undefined if the port is in use. */
function listenOn(port: number): Promise<Server | undefined> {
	return new Promise((resolve, reject) => {
		const server = createServer().listen(port, '127.0.0.1', () => resolve(server));
		server.once('error', (error: NodeJS.ErrnoException) =>
			error.code === 'EADDRINUSE' ? resolve(undefined) : reject(error),
		);
	});
}

function isFreeForPackets(port: number): Promise<boolean> {
	return new Promise((resolve) => {
		const socket = createSocket('udp4');
		socket.once('error', () => socket.close(() => resolve(false)));
		socket.bind(port, '127.0.0.1', () => socket.close(() => resolve(true)));
	});
}
