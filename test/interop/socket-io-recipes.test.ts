// The recipes of docs/services/socket-io.md and docs/services/frameworks.md, each as two processes with real clients.

import { describe, expect, it, onTestFinished } from 'vitest';
import { freePort } from '../support/ports.ts';
import { buildRecipe } from '../support/recipes.ts';
import { Running } from '../support/running.ts';
import { connectClient } from '../support/socket-io/packages.ts';
import { hasPackages } from '../support/test-packages.ts';

const present = hasPackages('the Socket.IO recipes', 'socket.io', 'socket.io-client', '@nestjs/platform-socket.io');

describe.runIf(present).each([
	['examples/recipes/socket-io.ts', '/'],
	['examples/recipes/nest-socket-io.ts', '/chat'],
])('%s', (recipe, namespace) => {
	/** Starts a server and connects one client to it. */
	async function start(program: string, name: string, gossipPort: number, seedPort: number) {
		const port = await freePort();
		const settings = { NAME: name, PORT: `${port}`, GOSSIP_PORT: `${gossipPort}`, MESH_SEEDS: `127.0.0.1:${seedPort}` };
		const server = new Running(process.execPath, [program], { env: { HOST: '127.0.0.1', DRAIN_MS: '0', ...settings } });
		const retries = { reconnection: true, reconnectionDelay: 100, reconnectionDelayMax: 100 };
		const client = connectClient(`http://127.0.0.1:${port}${namespace}`, retries);
		const counts: number[] = [];
		client.on('online', (count: number) => counts.push(count));
		onTestFinished(async () => {
			client.close();
			await server.end();
		});
		await server.until('its client has a count', () => counts.length > 0, 60_000);
		return { server, counts };
	}

	it('counts the clients of both servers, also from a server that shuts down', async () => {
		const [program, seedPort] = [await buildRecipe(recipe), await freePort()];
		const a = await start(program, 'a', seedPort, seedPort);
		const b = await start(program, 'b', await freePort(), seedPort);
		expect(await b.server.end('SIGTERM')).toBe(0);
		await a.server.until('the count falls', () => a.counts.length >= 3);
		expect([a.counts, b.counts]).toEqual([[1, 2, 1], [2]]);
		expect(await a.server.end('SIGTERM')).toBe(0);
		expect(a.server.stderr + b.server.stderr).toBe('');
	});
});
