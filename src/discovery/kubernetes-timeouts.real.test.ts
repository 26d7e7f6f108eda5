// How long a list of pods may take: real sockets, and a clock that the test advances.

import { once } from 'node:events';
import { createServer as createHttpServer, type ServerResponse } from 'node:http';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { KubernetesApi } from './kubernetes-api.ts';

// The library's own timers ignore a fake clock.
vi.mock('../timers/index.ts', () => ({
	setTimeout: (run: () => void, ms: number) => setTimeout(run, ms),
	clearTimeout: (timer: NodeJS.Timeout) => clearTimeout(timer),
}));

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }));
afterEach(() => void vi.useRealTimers());

/** Asks the server for pods, and resolves with the arguments of its event, while the list is still pending. */
async function ask(server: Server, scheme: string, event: string) {
	await once(server.listen(0, '127.0.0.1'), 'listening');
	onTestFinished(() => void server.close());
	const url = `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`;
	const api = new KubernetesApi({ server: url, namespace: undefined, applyTo: async () => {} });
	const list = api.list('shop', 'app=shop', new AbortController().signal);
	return { list, seen: await once(server, event) };
}

it('awaits a list for as long as an API server works on it', async () => {
	const { list, seen } = await ask(createHttpServer(), 'http', 'request');
	vi.advanceTimersByTime(60_000);
	(seen[1] as ServerResponse).setHeader('connection', 'close').end('{"metadata":{"resourceVersion":"7"}}');
	expect(await list).toEqual({ pods: [], version: '7' });
});

it('gives up a server that hangs after the request', async () => {
	const { list } = await ask(createHttpServer(), 'http', 'request');
	vi.advanceTimersByTime(65_000);
	await expect(list).rejects.toMatchObject({ code: 'ETIMEDOUT', message: 'no answer within 65 s' });
});

it('gives up a handshake that does not end much sooner', async () => {
	const { list, seen } = await ask(createServer(), 'https', 'connection');
	await once(seen[0], 'data');
	vi.advanceTimersByTime(15_000);
	await expect(list).rejects.toMatchObject({ code: 'ETIMEDOUT', message: 'no answer within 15 s' });
});
