// Replaces all processes of a service on each framework, under keep-alive load, with open streams and doubled signals.

import { describe, expect, it, onTestFinished } from 'vitest';
import { Balancer, DRAIN_MS } from '../support/balancer.ts';
import { openEventStream, underKeepAliveLoad } from '../support/keep-alive.ts';
import { startObserver } from '../support/observer.ts';
import { freePort } from '../support/ports.ts';
import { buildRecipe } from '../support/recipes.ts';
import { runInTest } from '../support/run-in-test.ts';
import type { Running } from '../support/running.ts';
import { connectClient } from '../support/socket-io/packages.ts';
import { hasPackages } from '../support/test-packages.ts';
import { until } from '../support/until.ts';
import { failuresOf } from './load.ts';

interface Backend {
	readonly url: string;
	readonly running: Running;
}

const present = hasPackages('the frameworks', 'express', 'fastify', '@nestjs/core', 'socket.io', 'socket.io-client');

async function openWebSocket({ url, running }: Backend): Promise<void> {
	const client = connectClient(url, { reconnection: false });
	onTestFinished(() => void client.close());
	let isConnected = false;
	client.on('connect', () => (isConnected = true));
	await running.until('the client has connected', () => isConnected);
}

describe.runIf(present)('a rolling restart', () => {
	it.each(['express', 'fastify', 'nest', 'socket.io'])(
		'of %s fails no request, and no member dies',
		async (FRAMEWORK) => {
			const program = await buildRecipe('test/manual/services/frameworks.ts');
			const observer = await startObserver('SIGTERM');
			using balancer = new Balancer<Backend>();
			async function start(NAME: string): Promise<Backend> {
				const ports = { PORT: `${await freePort()}`, GOSSIP_PORT: `${await freePort()}`, MESH_SEEDS: observer.address };
				const env = { ...ports, FRAMEWORK, NAME, DRAIN_MS: `${DRAIN_MS}` };
				const backend = {
					url: `http://127.0.0.1:${ports.PORT}`,
					running: runInTest(process.execPath, [program], { env }),
				};
				await balancer.add(backend);
				return backend;
			}
			async function stop(backend: Backend): Promise<void> {
				const { url, running } = backend;
				const stream = await openEventStream(`${url}/events`);
				if (FRAMEWORK === 'socket.io') await openWebSocket(backend);
				running.signal('SIGTERM');
				await until('the process exits', () => (running.child.exitCode ?? running.child.signalCode) !== null);
				expect([await running.closed, running.printed]).toEqual([0, '']);
				await stream.ended;
				balancer.remove(backend);
			}

			const old = await Promise.all(['a', 'b'].map(start));
			const outcomes = await underKeepAliveLoad(
				() => balancer.next()?.url,
				async () => {
					for (const [at, backend] of old.entries()) {
						await start(`new-${at}`);
						await stop(backend);
					}
				},
			);
			expect(failuresOf(outcomes)).toEqual({});
			expect(new Set(outcomes.map(({ text }) => text))).toEqual(new Set(['a', 'b', 'new-0', 'new-1']));
			expect([observer.departures, observer.signalled.size]).toEqual([['leave', 'leave'], 2]);
		},
	);
});
