// One process of a rate-limited HTTP service, whose requests block the event loop before and after their check.

import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createMesh, type Mesh } from '../../src/mesh/index.ts';
import { createExpressStore, createFastifyStore, createThrottlerStorage } from '../../src/rate-limit/index.ts';
import { untilCounting } from '../../test/support/counting-members.ts';
import { sendToParent } from './fork.ts';
import { HOST, load } from './message-systems.ts';

export const LIMIT = 5;
const WINDOW_MS = 900_000;
/** CPU time before the check, as for parsing and authentication, and again for an admitted request. */
const WORK_MS = 1;
const TICK_MS = 20;
const BACKLOG = 2_000;

export interface ServerSetup {
	readonly framework: keyof typeof FRAMEWORKS;
	readonly index: number;
	/** The port of Redis, or those of all members. */
	readonly store: { readonly redis: number } | { readonly mesh: readonly number[] };
}

/** Either a node, or a client of ioredis. */
interface Backend {
	readonly mesh?: Mesh;
	readonly redis?: { call(...command: string[]): unknown };
}

type Step = (request: unknown, response: unknown, next: () => void) => void;

const keyOf = ({ query }: { query: { key: string } }): string => query.key;

function work(): string {
	const cpuMs = (): number => Object.values(process.cpuUsage()).reduce((sum, part) => sum + part) / 1_000;
	for (const end = cpuMs() + WORK_MS; cpuMs() < end;);
	return 'ok';
}

const workStep: Step = (_request, _response, next) => {
	work();
	next();
};

async function express({ mesh, redis }: Backend): Promise<Server> {
	const sendCommand = (...command: string[]): unknown => redis!.call(...command);
	const store = mesh ? createExpressStore(mesh, 'api') : new (load('rate-limit-redis').RedisStore)({ sendCommand });
	const limiter = load('express-rate-limit').rateLimit({
		windowMs: WINDOW_MS,
		limit: LIMIT,
		store,
		keyGenerator: keyOf,
	});
	const app = load('express')();
	app.get('/', workStep, limiter, (_: unknown, response: { end(text: string): void }) => response.end(work()));
	return createServer(app);
}

async function fastify({ mesh, redis }: Backend): Promise<Server> {
	const app = load('fastify')();
	app.addHook('onRequest', workStep);
	const store = mesh ? { store: createFastifyStore(mesh, 'api') } : { redis };
	await app.register(load('@fastify/rate-limit'), { timeWindow: WINDOW_MS, max: LIMIT, keyGenerator: keyOf, ...store });
	app.get('/', async () => work());
	await app.ready();
	return app.server;
}

/** Calls the decorators as functions, because the benchmarks are not compiled with them. */
async function nest({ mesh, redis }: Backend): Promise<Server> {
	load('reflect-metadata');
	const { Controller, Get, Module } = load('@nestjs/common');
	const { APP_GUARD, NestFactory } = load('@nestjs/core');
	const { ThrottlerGuard, ThrottlerModule } = load('@nestjs/throttler');
	const { ThrottlerStorageRedisService } = load('@nest-lab/throttler-storage-redis');
	class Routes {
		get(): string {
			return work();
		}
	}
	Get()(Routes.prototype, 'get', Object.getOwnPropertyDescriptor(Routes.prototype, 'get'));
	Controller()(Routes);
	const storage = mesh ? createThrottlerStorage(mesh, 'api') : new ThrottlerStorageRedisService(redis);
	const throttler = ThrottlerModule.forRoot({
		throttlers: [{ ttl: WINDOW_MS, limit: LIMIT }],
		getTracker: keyOf,
		storage,
	});
	class App {}
	Module({
		imports: [throttler],
		controllers: [Routes],
		providers: [{ provide: APP_GUARD, useClass: ThrottlerGuard }],
	})(App);
	const app = await NestFactory.create(App, { logger: false });
	await app.use(workStep).init();
	return app.getHttpServer();
}

export const FRAMEWORKS = { express, fastify, nest };

async function connect({ index, store }: ServerSetup): Promise<Backend> {
	if ('redis' in store) return { redis: new (load('ioredis').Redis)(store.redis, HOST) };
	const seeds = store.mesh.map((port) => `${HOST}:${port}`);
	const port = store.mesh[index]!;
	return { mesh: await createMesh({ name: `api-${index}`, bindHost: HOST, port, seeds, onWarning: () => undefined }) };
}

/** Sends its port, and answers each message with its longest turn since the last. */
export async function runLimitedServer(setup: ServerSetup): Promise<void> {
	const backend = await connect(setup);
	const server = await FRAMEWORKS[setup.framework](backend);
	if ('mesh' in setup.store) await untilCounting(backend.mesh!, setup.store.mesh.length);
	server.keepAliveTimeout = 0;
	await once(server.listen({ port: 0, host: HOST, backlog: BACKLOG }), 'listening');

	let [tickedAt, turnMs] = [performance.now(), 0];
	setInterval(() => {
		turnMs = Math.max(turnMs, performance.now() - tickedAt - TICK_MS);
		tickedAt = performance.now();
	}, TICK_MS);
	process.on('message', () => {
		sendToParent({ turnMs });
		turnMs = 0;
	});
	sendToParent({ port: (server.address() as AddressInfo).port });
}
