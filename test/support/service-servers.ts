// Servers of common HTTP frameworks, each with its own route and a node's handler under `/ops/mesh`.

import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createAdaptorServer } from '@hono/node-server';
import { Hono } from 'hono';
import type { Handler } from '../../src/serve/http/index.ts';
import { testPackage } from './test-packages.ts';

export const PATH = '/ops/mesh';

/** The parts of Express and Fastify that the tests use. */
type Express = () => RequestListener & {
	use(path: string, handler: Handler): void;
	get(path: string, answer: (request: object, response: { send(text: string): void }) => void): void;
};
interface Reply {
	readonly raw: Parameters<Handler>[1];
	hijack(): void;
	redirect(url: string): void;
}
type Fastify = () => {
	readonly server: Server;
	all(path: string, answer: (request: { readonly raw: Parameters<Handler>[0] }, reply: Reply) => void): void;
	get(path: string, answer: (request: object, reply: Reply) => unknown): void;
	ready(): Promise<unknown>;
};

export const SERVERS = {
	'node:http': async (handler: Handler): Promise<Server> =>
		createServer((request, response) => {
			if (request.url?.startsWith(PATH)) handler(request, response);
			else response.end('mine');
		}),
	express: async (handler: Handler): Promise<Server> => {
		const app = testPackage<Express>('express')();
		app.use(PATH, handler);
		app.get('/', (_request, response) => response.send('mine'));
		return createServer(app);
	},
	fastify: async (handler: Handler): Promise<Server> => {
		const app = testPackage<Fastify>('fastify')();
		app.get(PATH, (_request, reply) => reply.redirect(`${PATH}/`));
		app.all(`${PATH}/*`, (request, reply) => {
			reply.hijack();
			handler(request.raw, reply.raw);
		});
		app.get('/', async () => 'mine');
		await app.ready();
		return app.server;
	},
	hono: async (handler: Handler): Promise<Server> => {
		const app = new Hono();
		app.all(`${PATH}/*`, (context) => handler.fetch(context.req.raw, context.env));
		app.get('/', (context) => context.text('mine'));
		return createAdaptorServer({ fetch: app.fetch, overrideGlobalObjects: false }) as Server;
	},
} as const;

/** Listens on loopback; resolves to the origin. */
export async function listen(server: Server): Promise<string> {
	server.listen(0, '127.0.0.1');
	await once(server, 'listening');
	return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
