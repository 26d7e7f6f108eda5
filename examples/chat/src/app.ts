// The HTTP routes: the page, the topics of rooms, and readiness, metrics and the dashboard for operators.

import { createReadStream } from 'node:fs';
import rateLimit, { type RateLimitOptions } from '@fastify/rate-limit';
import { type FastifyBaseLogger, type FastifyInstance, fastify, LogController } from 'fastify';
import type { Mesh } from 'longbow-mesh';
import { createHandler } from 'longbow-mesh/http';
import { registerMetrics } from 'longbow-mesh/metrics';
import { createFastifyStore } from 'longbow-mesh/rate-limit';
import { collectDefaultMetrics, register } from 'prom-client';
import type { Server } from 'socket.io';
import type { Cache } from './cache.ts';

type Parts = { mesh: Mesh; log: FastifyBaseLogger; io: Server; limit: RateLimitOptions; topics: Cache };
type Room = { Params: { room: string }; Body: { topic: string } };

const PAGE = {
	'/': ['index.html', 'text/html'],
	'/page.css': ['page.css', 'text/css'],
	'/page.js': ['page.js', 'text/javascript'],
};
const TOPIC = { type: 'object', required: ['topic'], properties: { topic: { type: 'string', maxLength: 200 } } };

export function createApp({ mesh, log, io, limit, topics }: Parts): FastifyInstance {
	const app = fastify({ loggerInstance: log, logController: new LogController({ disableRequestLogging: true }) });
	io.attach(app.server);
	app.addHook('onSend', async (_, reply) => {
		reply.header('x-served-by', encodeURIComponent(mesh.name));
	});
	for (const [path, [file, type]] of Object.entries(PAGE))
		app.get(path, (_, reply) => reply.type(type).send(createReadStream(new URL(`../page/${file}`, import.meta.url))));
	app.register(async (api) => {
		await api.register(rateLimit, {
			...limit,
			keyGenerator: ({ headers, ip }) => String(headers['x-user'] ?? ip), // a real service uses the authenticated user
			store: createFastifyStore(mesh, 'api'),
		});
		api.get<Room>('/rooms/:room', async ({ params }, reply) => {
			reply.header('x-cache', topics.has(params.room) ? 'hit' : 'miss');
			return { topic: await topics.get(params.room) };
		});
		api.put<Room>('/rooms/:room', { schema: { body: TOPIC } }, async ({ params, body: { topic } }) => {
			await topics.set(params.room, topic);
			io.to(params.room).emit('topic', topic);
			return { topic };
		});
	});
	const read = async (room: string) => ({ isHit: topics.has(room), text: await topics.get(room) });
	io.on('connection', (socket) =>
		socket.on('topic', (reply: (answer: unknown) => void) => {
			if (typeof reply === 'function') read(socket.handshake.auth.room).then(reply, (error) => log.error(error));
		}),
	);

	// These have no authentication: keep them from the public at your load balancer.
	collectDefaultMetrics();
	registerMetrics(mesh, register);
	const dashboard = createHandler(mesh);
	app.get('/readyz', (_, reply) => reply.code(mesh.readiness.ready ? 200 : 503).send());
	app.get('/metrics', async (_, reply) => reply.type(register.contentType).send(await register.metrics()));
	app.get('/mesh', (_, reply) => reply.redirect('mesh/'));
	app.get('/mesh/*', (request, reply) => dashboard(request.raw, reply.hijack().raw));
	return app;
}
