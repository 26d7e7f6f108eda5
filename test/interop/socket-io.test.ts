// The Socket.IO adapter with real servers in separate processes, and real clients.

import { build } from 'esbuild';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { createAdapter } from '../../src/socket-io/index.ts';
import { start } from '../support/mesh.ts';
import { Running } from '../support/running.ts';
import { type ClientSocket, connectClient } from '../support/socket-io/packages.ts';
import { hasPackages } from '../support/test-packages.ts';
import { until } from '../support/until.ts';

const PROGRAM = 'node_modules/.cache/socket-io-server.mjs';

const servers = new Map<string, { readonly child: Running; readonly seed: string; readonly url: string }>();
const sockets: ClientSocket[] = [];

async function startServer(name: string): Promise<void> {
	const seeds = Array.from(servers.values(), ({ seed }) => seed);
	const child = new Running(process.execPath, [PROGRAM, name, ...seeds]);
	const [meshPort, httpPort] = (await child.until('it prints its ports', () => child.stdout, 60_000)).split(/\s/);
	servers.set(name, { child, seed: `127.0.0.1:${meshPort}`, url: `http://127.0.0.1:${httpPort}` });
	await allServersKnown();
}

async function stopServer(name: string, signal: NodeJS.Signals): Promise<unknown> {
	const { child } = servers.get(name)!;
	servers.delete(name);
	return child.end(signal);
}

async function allServersKnown(): Promise<void> {
	for (const name of servers.keys()) {
		const { run, socket } = await connect(name, '');
		await until(`${name} knows ${servers.size} servers`, async () => (await run('servers')) === servers.size, 40_000);
		socket.close();
	}
}

async function connect(name: string, room: string, { namespace = '/', bytes = 0 } = {}) {
	const socket = connectClient(servers.get(name)!.url + namespace, { auth: { room, bytes } });
	const events: unknown[] = [];
	sockets.push(socket);
	socket.on('event', (data) => events.push(data));
	socket.on('ping', (done: (name: string) => void) => done(name));
	await until('the client is connected', () => socket.connected);
	const run = (command: string, to?: string, data?: unknown) => socket.emitWithAck('run', command, to, data);
	return { socket, events, run };
}

const sorted = (values: unknown): string[] => (values as string[]).toSorted();

it('createAdapter rejects a promise and a Serf cluster', async () => {
	const starting = start('a', { compat: 'serf' });
	const mesh = await starting;
	expect(() => createAdapter(starting as never)).toThrow(TypeError);
	expect(() => createAdapter(mesh)).toThrow(TypeError);
});

describe.runIf(hasPackages('the Socket.IO adapter', 'socket.io', 'socket.io-client'))(
	'three servers',
	{ timeout: 90_000 },
	() => {
		beforeAll(async () => {
			const entryPoints = ['test/interop/support/socket-io-server.ts'];
			await build({
				entryPoints,
				outfile: PROGRAM,
				bundle: true,
				packages: 'external',
				format: 'esm',
				platform: 'node',
				target: 'node26',
			});
			for (const name of ['a', 'b', 'c']) await startServer(name);
		}, 90_000);
		afterEach(() => {
			for (const socket of sockets.splice(0)) socket.close();
		});
		afterAll(() => Promise.all([...servers.keys()].map((name) => stopServer(name, 'SIGKILL'))));

		it('broadcast only to the room and the namespace', async () => {
			const [a, b, c] = [await connect('a', 'red'), await connect('b', 'red'), await connect('c', 'blue')];
			const other = await connect('b', 'red', { namespace: '/other' });
			await a.run('emit', 'red', 1);
			await a.run('join', 'blue', 'red');
			await a.run('emit', 'red', 2);
			await until('the second event arrives', () => [a, b, c].every(({ events }) => events.includes(2)));
			expect([a, b, c, other].map(({ events }) => events)).toEqual([[1, 2], [1, 2], [2], []]);
		});

		it('send local and remote clients the same binary data and toJSON results', async () => {
			const [a, b] = [await connect('a', 'red'), await connect('b', 'red')];
			const data = { files: [Buffer.alloc(5_000, 'abc'), Buffer.alloc(0)], icon: Buffer.of(0, 255) };
			await a.run('emit', 'red', data);
			await a.run('emitModel', 'red');
			await until('both events arrive', () => a.events.length + b.events.length === 4);
			for (const { events } of [a, b]) expect(events).toEqual([data, { at: '1970-01-01T00:00:00.000Z' }]);
		});

		it('collect the acknowledgements of clients and of servers', async () => {
			const [a] = [await connect('a', 'ack'), await connect('b', 'ack'), await connect('c', 'ack')];
			expect(sorted(await a.run('emitWithAck', 'ack'))).toEqual(['a', 'b', 'c']);
			expect(sorted(await a.run('names'))).toEqual(['b', 'c']);
		});

		it('fetch sockets with 2 MB of data', async () => {
			const [a] = [await connect('a', 'red'), await connect('b', 'red', { bytes: 2_000_000 })];
			expect(sorted(await a.run('fetch')).map(({ length }) => length)).toEqual([1, 2_000_000]);
		});

		it('deliver a large event before the disconnect that follows it', async () => {
			const [a, b] = [await connect('a', 'red'), await connect('b', 'banned')];
			await a.run('kick', 'banned', 'x'.repeat(200_000));
			await until('the client is disconnected', () => !b.socket.connected);
			expect(b.events).toHaveLength(1);
		});

		it('lose no event between the other servers during a rolling restart', async () => {
			for (const [name, from, to] of [
				['a', 'b', 'c'],
				['b', 'c', 'a'],
				['c', 'a', 'b'],
			] as const) {
				const [sender, receiver] = [await connect(from, ''), await connect(to, name)];
				const sent: number[] = [];
				const timer = setInterval(() => sender.run('emit', name, sent.push(sent.length + 1)).catch(String), 10);
				const exitCode = await stopServer(name, 'SIGTERM');
				await startServer(name).finally(() => clearInterval(timer));
				await until('all events arrive', () => receiver.events.length >= sent.length);
				expect([exitCode, receiver.events]).toEqual([0, sent]);
				expect(sorted(await sender.run('names'))).toEqual(sorted([name, to]));
			}
		});

		it('continue without a server after kill -9', async () => {
			const [a] = [await connect('a', 'last'), await connect('b', 'last'), await connect('c', 'last')];
			await stopServer('c', 'SIGKILL');
			await allServersKnown();
			expect(await a.run('names')).toEqual(['b']);
			expect(sorted(await a.run('emitWithAck', 'last'))).toEqual(['a', 'b']);
		});
	},
);
