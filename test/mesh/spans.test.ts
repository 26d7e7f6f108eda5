// Which spans `registerTracing` makes and what runs inside them, with the API of OpenTelemetry and a recording tracer.

import { AsyncLocalStorage } from 'node:async_hooks';
import { type Context, ROOT_CONTEXT, trace } from '@opentelemetry/api';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { type OpenTelemetryApi, registerTracing } from '../../src/tracing/index.ts';
import { converged } from '../support/simulated.ts';
import { chatOf, serverOn } from '../support/socket-io/chats.ts';

interface Recorded {
	readonly name: string;
	readonly parent: string | undefined;
	hasFailed: boolean;
}

/** Records spans, and propagates the name of the sending span as a header. The real SDK is tested in test/interop. */
class Recorder implements OpenTelemetryApi {
	readonly spans: Recorded[] = [];
	readonly #storage = new AsyncLocalStorage<Context>();
	readonly ROOT_CONTEXT = ROOT_CONTEXT;
	readonly context = {
		active: (): Context => this.#storage.getStore() ?? ROOT_CONTEXT,
		with: (context: Context, call: () => unknown): unknown => this.#storage.run(context, call),
	};
	readonly propagation = {
		inject: (context: Context, headers: object): void => void Object.assign(headers, { name: nameIn(context) }),
		extract: (context: Context, headers: object): Context => trace.setSpan(context, headers as never),
	};
	readonly trace = {
		setSpan: trace.setSpan,
		getTracer: () => ({
			startSpan: (name: string, _: unknown, parent: Context) => {
				const span: Recorded = { name, parent: nameIn(parent), hasFailed: false };
				this.spans.push(span);
				const ignore = (): void => undefined;
				const setStatus = (): void => void Object.assign(span, { hasFailed: true });
				return { name, setStatus, setAttribute: ignore, recordException: ignore, end: ignore };
			},
		}),
	};

	constructor() {
		onTestFinished(() => this.#storage.disable());
	}
}

function nameIn(context: Context): string | undefined {
	return (trace.getSpan(context) as { readonly name?: string } | undefined)?.name;
}

function traced(test: (start: (name: string) => Promise<Mesh>, api: Recorder, cluster: TestCluster) => Promise<void>) {
	return (): Promise<void> =>
		runCluster({ onWarning: () => undefined }, async (cluster) => {
			const api = new Recorder();
			await test((name) => cluster.start({ name }, (mesh) => registerTracing(mesh, api)), api, cluster);
			await Promise.all(cluster.nodes.map((mesh) => mesh.close()));
		});
}

it(
	'a lazy query that a function returns starts once, inside the span of that call',
	traced(async (start, api, cluster) => {
		const mesh = await start('a');
		const parents: (string | undefined)[] = [];
		const query = (): object => ({
			// biome-ignore lint/suspicious/noThenProperty: the queries of Knex and Prisma are such objects
			then: (resolve: (rows: number) => void) => resolve(parents.push(nameIn(api.context.active()))),
		});
		mesh.handle('user', query);
		mesh.subscribe('audit', query);
		expect((await mesh.request('a', 'user')).json()).toBe(1);
		await mesh.publish('audit');
		mesh.own('poll', query);
		mesh.schedule('purge', 3_000, query);
		await cluster.sleep(4_000);
		expect(parents).toEqual(['process user', 'process audit', 'run poll', 'run purge']);
	}),
);

it(
	'a message carries its context also without a context manager',
	traced(async (start, api) => {
		Object.assign(api.context, { with: (_: Context, call: () => unknown) => call() });
		const mesh = await start('a');
		mesh.handle('user', () => 'ada');
		await mesh.request('a', 'user');
		expect(api.spans.at(-1)).toMatchObject({ name: 'process user', parent: 'request user' });
	}),
);

it(
	'an AbortError fails a run unless the signal of that run has aborted',
	traced(async (start, api, cluster) => {
		const mesh = await start('a');
		const error = new DOMException('This operation was aborted', 'AbortError');
		mesh.own('gives-up', () => Promise.reject(error));
		mesh.own('obeys', (signal) => new Promise((_, reject) => signal.addEventListener('abort', () => reject(error))));
		await cluster.until(() => api.spans.length === 2);
		await mesh.drain();
		expect(api.spans).toMatchObject([
			{ name: 'run gives-up', hasFailed: true },
			{ name: 'run obeys', hasFailed: false },
		]);
	}),
);

describe('the Socket.IO adapter', () => {
	it(
		'makes spans for the calls of the application, and none for server lookups, rosters and room reports',
		traced(async (start, api, cluster) => {
			await start('worker');
			const startChat = async (name: string) => {
				const mesh = await start(name);
				return chatOf(mesh, serverOn(mesh, {}, { targeted: true, key: 'chat' }));
			};
			const [a, b] = [await startChat('a'), await startChat('b')];
			await converged(cluster);
			a.socket.join('home');
			await cluster.sleep(1_000);
			// b is left out, and gets a report when it lists that room.
			a.io.to('home').emit('event');
			b.socket.join('home');
			await cluster.sleep(2_000);
			expect(b.mesh.status.messages?.topics?.busiest.map(({ topic }) => topic)).toContain('chat#rooms');
			expect(api.spans.splice(0).map(({ name }) => name)).toEqual(['publish chat#{id}']);

			await a.io.fetchSockets();
			expect(api.spans.map(({ name, parent }) => `${parent} > ${name}`)).toEqual([
				'undefined > send chat#',
				'send chat# > process chat#',
				'process chat# > send chat#',
				'send chat# > process chat#',
			]);
		}),
	);

	it(
		'has one span name for all namespaces, and hides no topic of the application',
		traced(async (start, api) => {
			const mesh = await start('a');
			await mesh.ready();
			const server = serverOn(mesh, {}, { key: 'chat' });
			for (let i = 0; i < 120; i++) server.of(`/tenant-${i}`).emit('event');
			await mesh.publish('chat#general');
			const subjects = new Set(api.spans.map(({ name }) => name.split(' ')[1]));
			expect([...subjects]).toEqual(['chat#{id}', 'chat#general']);
		}),
	);
});
