// How long `runService` waits for which connection, and how several calls and simulated processes end.

import { EventEmitter } from 'node:events';
import { describe, expect, it } from 'vitest';
import { runService } from '../../src/mesh/index.ts';
import type { ServiceOptions } from '../../src/mesh/service/options.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';

/** A socket, or a stream of HTTP/2. */
class Connection extends EventEmitter {
	destroyed = false;
	readonly remoteAddress = '10.9.0.1';
	readonly remotePort: number;

	constructor(remotePort: number) {
		super();
		this.remotePort = remotePort;
	}

	destroy(): void {
		if (this.destroyed) return;
		this.destroyed = true;
		this.emit('close');
	}
}

class Server extends EventEmitter {
	listening = true;
	readonly #sockets: Connection[] = [];

	accept(): Connection {
		const socket = new Connection(this.#sockets.length + 1);
		this.#sockets.push(socket);
		this.emit('connection', socket);
		return socket;
	}

	/** With a `stream`, it is a request of HTTP/2. */
	request(socket: Connection, stream?: Connection): EventEmitter & { headersSent: boolean } {
		const req = { httpVersionMajor: stream ? 2 : 1, socket, stream };
		const response = Object.assign(new EventEmitter(), { req, headersSent: false });
		this.emit('request', req, response);
		return response;
	}

	close(done?: () => void): void {
		this.listening = false;
		const open = this.#sockets.filter(({ destroyed }) => !destroyed);
		void Promise.all(open.map((socket) => new Promise((resolve) => socket.once('close', resolve)))).then(done);
	}
}

async function serve(cluster: TestCluster, options: ServiceOptions = {}) {
	const warnings: string[] = [];
	const mesh = await cluster.start({
		name: 'a',
		onWarning: ({ code, message }) => warnings.push(`${code} ${message}`),
	});
	const server = new Server().on('request', () => undefined);
	const stop = new AbortController();
	const ended = runService(mesh, { listen: () => server, signal: stop.signal, ...options });
	await cluster.until(() => server.listenerCount('connection'));
	let signalledAt = 0;
	/** Since the signal, to the nearest 100 ms. */
	const seconds = (): number => Math.round((cluster.now - signalledAt) / 100) / 10;
	return {
		mesh,
		server,
		warnings,
		closedAt: (connection: Connection) => new Promise((resolve) => connection.once('close', () => resolve(seconds()))),
		/** Resolves to the time at which the service has ended. */
		shutDown(): Promise<number> {
			signalledAt = cluster.now;
			stop.abort();
			return ended.then(seconds);
		},
	};
}

describe('the time for requests', () => {
	it.each<[string, ServiceOptions, number, string]>([
		['23 s after the signal', {}, 23, '18000 ms (closeMs, and the time that the drain had left)'],
		['closeMs after a drain of over 20 s', { drainMs: 25_000 }, 28, '3000 ms (closeMs)'],
		['after an explicit closeMs', { closeMs: 3_000 }, 8, '3000 ms (closeMs)'],
	])('a hung request is cut off %s', (_, options, seconds, limit) =>
		runCluster({}, async (cluster) => {
			const { server, warnings, shutDown } = await serve(cluster, options);
			server.request(server.accept());
			expect(await shutDown()).toBe(seconds);
			expect(warnings).toEqual([expect.stringContaining(`within ${limit}: 1 request was cut off`)]);
		}),
	);

	it('event streams and silent connections end after closeMs, and so does the service', () =>
		runCluster({}, async (cluster) => {
			const { server, warnings, shutDown } = await serve(cluster);
			server.request(server.accept()).headersSent = true;
			server.request(server.accept(), new Connection(0)).headersSent = true;
			server.accept();
			expect([await shutDown(), warnings]).toEqual([8, []]);
		}));

	it('a slow request keeps only its own stream and socket open', () =>
		runCluster({}, async (cluster) => {
			const { server, closedAt, shutDown } = await serve(cluster);
			const [shared, silent, slow, events] = [server.accept(), server.accept(), new Connection(0), new Connection(0)];
			server.request(shared, slow);
			server.request(shared, events).headersSent = true;
			const times = Promise.all([shared, silent, slow, events].map(closedAt));
			await shutDown();
			expect(await times).toEqual([23, 8, 23, 8]);
		}));

	it('a slow request is not hidden by one that was pipelined after it', () =>
		runCluster({}, async (cluster) => {
			const { server, shutDown } = await serve(cluster);
			const socket = server.accept();
			server.request(socket);
			server.request(socket).headersSent = true;
			expect(await shutDown()).toBe(23);
		}));

	it.each([
		[7, 10],
		[11, 14],
		[22, 23],
	])('a response that begins after %d s is cut off after %d s, without a warning', (beginsAt, endsAt) =>
		runCluster({}, async (cluster) => {
			const { server, warnings, shutDown } = await serve(cluster);
			const response = server.request(server.accept());
			const ended = shutDown();
			await cluster.sleep(beginsAt * 1_000 - 10);
			response.headersSent = true;
			expect([await ended, warnings]).toEqual([endsAt, []]);
		}),
	);

	it('the socket of a late response of HTTP/2 gets closeMs for the last bytes after its stream has closed', () =>
		runCluster({}, async (cluster) => {
			const { server, shutDown } = await serve(cluster);
			const stream = new Connection(0);
			const response = server.request(server.accept(), stream);
			const ended = shutDown();
			await cluster.sleep(10_990);
			response.headersSent = true;
			stream.destroy();
			expect(await ended).toBe(14);
		}));

	it('a server that does not extend that of node:net closes after it has sent a response that has ended', () =>
		runCluster({}, async (cluster) => {
			const { server, shutDown } = await serve(cluster);
			const response = Object.assign(server.request(server.accept()), { headersSent: true, writableEnded: true });
			void shutDown();
			await cluster.sleep(7_000);
			expect(server.listening).toBe(true);
			Object.assign(response, { writableFinished: true }).emit('finish');
			await cluster.until(() => !server.listening, { timeoutMs: 100 });
		}));

	it('the service ends when the client of its last request gives up', () =>
		runCluster({}, async (cluster) => {
			const { server, warnings, shutDown } = await serve(cluster);
			const socket = server.accept();
			server.request(socket);
			const ended = shutDown();
			await cluster.sleep(11_000);
			socket.destroy();
			expect([await ended, warnings]).toEqual([11, []]);
		}));
});

describe('several calls for one node', () => {
	it('stop together, and the node leaves after the last', () =>
		runCluster({}, async (cluster) => {
			const { mesh, shutDown } = await serve(cluster, { drainMs: 0 });
			let stateAtClose: string | undefined;
			const second = runService(mesh, { drainMs: 2_000, close: () => (stateAtClose = mesh.self.state) });
			expect([await shutDown(), await second, stateAtClose, mesh.self.state]).toEqual([2, undefined, 'alive', 'left']);
		}));

	it('stop if one of them fails, and only that one rejects', () =>
		runCluster({}, async (cluster) => {
			const mesh = await cluster.start({ name: 'a' });
			const calls = [runService(mesh), runService(mesh, { listen: () => Promise.reject(new Error('in use')) })];
			expect((await Promise.allSettled(calls)).map(({ status }) => status)).toEqual(['fulfilled', 'rejected']);
		}));
});

it('a simulated process leaves no signal listener when it is killed, or when the run ends or fails', async () => {
	const count = (): number => process.listenerCount('SIGTERM') + process.listenerCount('SIGINT');
	const before = count();
	const late = await runCluster({}, async (cluster) => {
		for (const name of ['a', 'b']) await cluster.start({ name }, (mesh) => runService(mesh));
		expect(count()).toBe(before + 4);
		cluster.kill('a');
		expect(count()).toBe(before + 2);
		return cluster.node('b');
	});
	void runService(late);
	expect(count()).toBe(before);
	const failing = runCluster({}, async (cluster) => {
		await cluster.start({ name: 'a' }, (mesh) => runService(mesh));
		throw new Error('the test fails');
	});
	await expect(failing).rejects.toThrow('the test fails');
	expect(count()).toBe(before);
});
