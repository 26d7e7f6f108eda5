// The order, the limits and the failures of `runService`, with real servers.

import { once } from 'node:events';
import { createServer, get, type Server, type ServerResponse } from 'node:http';
import http2 from 'node:http2';
import { connect } from 'node:net';
import { buffer, text } from 'node:stream/consumers';
import { describe, expect, it } from 'vitest';
import { openEventStream, request } from '../../test/support/keep-alive.ts';
import { start } from '../../test/support/mesh.ts';
import { HOUR_MS, keepAliveAgent, serve, startNode } from '../../test/support/served.ts';
import { until } from '../../test/support/until.ts';
import { runService } from './run-service.ts';
import type { ServiceOptions } from './service/options.ts';

const NEVER = new Promise<never>(() => undefined);

describe('the start', () => {
	it('listens only when the node has enough members', async () => {
		const { mesh } = await startNode();
		const counts: number[] = [];
		const server = createServer();
		const listen = (): Server => {
			counts.push(mesh.members.length);
			return server.listen(0, '127.0.0.1');
		};
		const ended = runService(mesh, { listen, members: 2 });
		await start('b', { seeds: [`127.0.0.1:${mesh.address.port}`] });
		await until('it listens', () => server.listening);
		await Promise.all([mesh.leave(), ended]);
		expect(counts).toEqual([2]);
	});

	it.each([
		['before the call', () => AbortSignal.abort()],
		['before the node is ready', () => AbortSignal.timeout(20)],
	])('a signal %s skips listen and the time for the drain, but not close', async (_, signal) => {
		const { mesh } = await startNode();
		const calls: string[] = [];
		const listen = (): never => calls.push('listen') as never;
		await runService(mesh, {
			listen,
			close: () => calls.push('close'),
			members: 2,
			drainMs: HOUR_MS,
			signal: signal(),
		});
		expect([calls, mesh.self.state]).toEqual([['close'], 'left']);
	});

	it('a port that is in use rejects after the node has left', async () => {
		const { port, shutDown } = await serve(() => undefined);
		const { mesh } = await startNode();
		const ended = runService(mesh, { listen: () => createServer().listen(port, '127.0.0.1'), drainMs: HOUR_MS });
		await expect(ended).rejects.toMatchObject({ code: 'EADDRINUSE' });
		expect(mesh.self.state).toBe('left');
		await shutDown();
	});

	it('a listen that returns no server is told what to return', async () => {
		const { mesh } = await startNode();
		const ended = runService(mesh, { listen: async () => 'http://127.0.0.1:3000' as never });
		await expect(ended).rejects.toThrow(/^listen: its result "http:.*" is not a server; .*app\.server/);
		expect(mesh.self.state).toBe('left');
	});

	it.each<[unknown, string]>([
		[null, 'runService: null is not an object'],
		[createServer(), 'runService: a server is not an object of options'],
		[{ drainMS: 1 }, 'runService: unknown option "drainMS"; did you mean drainMs?'],
		[{ listen: 3000 }, 'listen: 3000 is not a function'],
		[{ close: true }, 'close: true is not a function'],
		[{ drainMs: Number.NaN }, 'drainMs: NaN is not a number'],
		[{ closeMs: -1 }, 'closeMs: -1 is not a number'],
		[{ members: 0 }, 'members: 0 is not a number of at least 1'],
		[{ holdJobs: 'true' }, 'holdJobs: "true" is not true or false'],
		[{ signal: new AbortController() }, 'is not an AbortSignal; pass controller.signal'],
	])('invalid options (%#) reject without a wait, and leave the node as it is', async (options, message) => {
		const { mesh } = await startNode({ seeds: ['127.0.0.1:1'] });
		const outcome = runService(mesh, options as ServiceOptions).catch((error: Error) => error.message);
		expect(await Promise.race([outcome, Promise.resolve().then().then()])).toContain(message);
		expect(mesh.readiness.reasons).toEqual(['No known peer has answered yet.']);
	});

	it('a promise of a node is rejected', async () => {
		await expect(runService(NEVER as never)).rejects.toThrow('pass the result of await createMesh()');
	});
});

describe('the shutdown', () => {
	it('drains, then closes, then leaves, and removes its signal listeners', async () => {
		const listeners = (): number[] => ['SIGTERM', 'SIGINT'].map((signal) => process.listenerCount(signal));
		const before = listeners();
		let atClose: unknown;
		const close = (): unknown => (atClose = [mesh.self.tags.w, mesh.self.state]);
		const { mesh, server, warnings, shutDown } = await serve(() => undefined, { close });
		expect(listeners()).toEqual(before.map((count) => count + 1));
		await shutDown();
		expect(atClose).toEqual(['0', 'alive']);
		expect([mesh.self.state, server.listening, listeners(), warnings]).toEqual(['left', false, before, []]);
	});

	it('asks keep-alive clients to close, also in the response to an earlier request', async () => {
		const held: ServerResponse[] = [];
		const { mesh, url, shutDown } = await serve(
			({ url }, response) => (url === '/held' ? held.push(response) : response.end()),
			{ drainMs: HOUR_MS },
		);
		const agent = keepAliveAgent();
		expect(await request(url, agent)).toMatchObject({ keepsAlive: true });
		const earlier = request(`${url}/held`, agent);
		await until('the request has arrived', () => held.length > 0);
		const ended = shutDown();
		await until('the node drains', () => !mesh.readiness.ready);
		held[0]!.end();
		for (const outcome of [await earlier, await request(url, agent)])
			expect(outcome).toMatchObject({ status: 200, keepsAlive: false });
		await Promise.all([mesh.leave(), ended]);
	});

	it('stops listening while it sends a response that has ended, and then closes the idle connections', async () => {
		const body = Buffer.alloc(30_000_000);
		const created = createServer({ keepAliveTimeout: HOUR_MS }, (_, response) => response.end(body));
		let closes = 0;
		const { server, url, shutDown } = await serve(
			created.on('close', () => closes++),
			{ closeMs: HOUR_MS },
		);
		const [response] = await once(get(url, { agent: keepAliveAgent() }), 'response');
		const ended = shutDown();
		await until('the server closes', () => !server.listening);
		expect((await buffer(response)).length).toBe(body.length);
		await ended;
		expect(closes).toBe(1);
	});

	it('waits for the last request, which can still use the node', async () => {
		const held: ServerResponse[] = [];
		const { mesh, server, url, shutDown } = await serve((_, response) => held.push(response), { closeMs: HOUR_MS });
		mesh.handle('echo', () => 'ok');
		const last = request(url, keepAliveAgent());
		await until('the request has arrived', () => held.length > 0);
		const ended = shutDown();
		await until('the server closes', () => !server.listening);
		held[0]!.end((await mesh.request(mesh.name, 'echo')).bytes);
		expect(await last).toMatchObject({ status: 200, text: 'ok' });
		await ended;
	});

	it('destroys streams, upgraded and silent connections before it leaves, without a warning', async () => {
		// Like `io.close()`, it waits for all connections.
		const close = () => new Promise((resolve) => server.close(resolve));
		const { mesh, server, warnings, port, url, shutDown } = await serve((_, response) => response.write('data'), {
			close,
			closeMs: 20,
		});
		const states: string[] = [];
		let connections = 0;
		server.on('upgrade', (_, socket) => socket.write('HTTP/1.1 101 Switching Protocols\r\n\r\n'));
		server.on('connection', (socket) => {
			connections++;
			socket.on('close', () => states.push(mesh.self.state));
		});
		const [upgraded] = [0, 1].map(() => connect({ port, host: '127.0.0.1' }).on('error', () => undefined));
		upgraded!.write('GET / HTTP/1.1\r\nHost: a\r\nConnection: upgrade\r\nUpgrade: test\r\n\r\n');
		await Promise.all([once(upgraded!, 'data'), openEventStream(url), until('all are open', () => connections === 3)]);
		await shutDown();
		expect([states, warnings]).toEqual([['alive', 'alive', 'alive'], []]);
	});

	it('warns of a request that closeMs cuts off', async () => {
		let hasArrived = false;
		const { warnings, url, shutDown } = await serve(() => (hasArrived = true), { closeMs: 20 });
		const cut = request(url);
		await until('the request has arrived', () => hasArrived);
		await shutDown();
		expect(await cut).toMatchObject({ status: 0 });
		expect(warnings).toEqual([expect.stringMatching(/^MESH_CLOSE_TIMEOUT .*20 ms \(closeMs\): 1 request was cut off/)]);
	});

	/** Opens connections with a request each, and stops the service before it can accept them. */
	async function stopWithBacklog(options: ServiceOptions) {
		const { port, warnings, shutDown } = await serve((_, response) => response.end('ok'), options);
		const responses = Array.from({ length: 200 }, () => {
			const socket = connect(port, '127.0.0.1');
			socket.write('GET / HTTP/1.1\r\nHost: a\r\n\r\n');
			return text(socket).catch(String);
		});
		const turns = setInterval(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5), 1);
		await shutDown().finally(() => clearInterval(turns));
		return { warnings, answered: (await Promise.all(responses)).filter((each) => each.endsWith('ok')).length };
	}

	it('answers the connections that wait for a busy process', async () => {
		expect(await stopWithBacklog({ closeMs: HOUR_MS })).toEqual({ warnings: [], answered: 200 });
	});

	it('abandons a close that does not finish, and reports its later failure', async () => {
		let fail!: (error: Error) => void;
		const close = () => new Promise((_, reject) => (fail = reject));
		const { mesh, warnings, shutDown } = await serve(() => undefined, { close, closeMs: 20 });
		await shutDown();
		expect(mesh.self.state).toBe('left');
		fail(new Error('too late'));
		await until('it warns again', () => warnings.length === 2);
		expect(warnings[0]).toMatch(/^MESH_CLOSE_TIMEOUT .*close has not finished/);
		expect(warnings[1]).toBe('MESH_LISTENER_FAILED the step close of runService failed');
	});

	it('abandons a listen that does not finish, and closes its server later', async () => {
		const { mesh, warnings } = await startNode();
		const stop = new AbortController();
		let finish!: (server: Server) => void;
		const listen = (): Promise<Server> => {
			stop.abort();
			return new Promise((resolve) => (finish = resolve));
		};
		await runService(mesh, { listen, drainMs: 0, closeMs: 20, signal: stop.signal });
		const server = createServer().listen(0, '127.0.0.1');
		finish(server);
		await once(server, 'close');
		expect(warnings).toEqual([expect.stringMatching(/^MESH_CLOSE_TIMEOUT .*listen has not finished/)]);
	});

	it('a close that fails rejects after the server has closed and the node has left', async () => {
		const error = new Error('no');
		const { mesh, server, shutDown } = await serve(() => undefined, { close: () => Promise.reject(error) });
		await expect(shutDown()).rejects.toBe(error);
		expect([mesh.self.state, server.listening]).toEqual(['left', false]);
	});

	it.each(['leave', 'close'] as const)(
		'begins when the application calls %s, and finishes requests',
		async (method) => {
			const held: ServerResponse[] = [];
			const options = { drainMs: HOUR_MS, closeMs: HOUR_MS };
			const { mesh, server, url, ended, warnings } = await serve((_, response) => held.push(response), options);
			const last = request(url);
			await until('the request has arrived', () => held.length > 0);
			await mesh[method]();
			await until('the server closes', () => !server.listening);
			held[0]!.end();
			expect(await last).toMatchObject({ status: 200 });
			await ended;
			expect(warnings).toEqual([]);
		},
	);

	it.each([
		['requests', () => http2.createServer((_, response) => response.end('ok'))],
		['streams', () => http2.createServer().on('stream', (stream) => stream.end('ok'))],
	])('sends GOAWAY to the clients of an HTTP/2 server for %s', async (_, create) => {
		const { url, warnings, shutDown } = await serve(create(), { closeMs: HOUR_MS });
		const client = http2.connect(url);
		await once(client.request().resume(), 'end');
		await Promise.all([once(client, 'goaway'), shutDown()]);
		expect(warnings).toEqual([]);
	});
});
