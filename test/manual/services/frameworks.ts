// One service on each framework of docs/guide/lifecycle.md, with an event stream, and requests that another member answers.

import 'reflect-metadata';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createMesh, runService } from 'longbow-mesh';

const { FRAMEWORK = 'express', NAME: name = 'web', MESH_SEEDS, PORT, GOSSIP_PORT, PORT_COUNT, DRAIN_MS } = process.env;
const [host, port] = ['127.0.0.1', Number(PORT)];
// Unless a hook ends the event streams, each shutdown takes all of `closeMs`.
const times = { drainMs: Number(DRAIN_MS), closeMs: 1_000 };

const mesh = await createMesh({
	name,
	bindHost: host,
	port: Number(GOSSIP_PORT),
	portCount: PORT_COUNT === undefined ? undefined : Number(PORT_COUNT),
	seeds: MESH_SEEDS?.split(','),
	tags: { pid: `${process.pid}` },
});
mesh.handle('owner', () => mesh.name);

async function respond({ url = '/' }: IncomingMessage, response: ServerResponse): Promise<unknown> {
	if (url === '/readyz') return response.writeHead(mesh.readiness.ready ? 200 : 503).end();
	if (url === '/events') return response.writeHead(200, { 'content-type': 'text/event-stream' }).write('data: 1\n\n');
	return mesh.request(mesh.route(url)[0], 'owner').then(
		(reply) => response.end(reply.bytes),
		(error) => response.writeHead(502).end(error.message),
	);
}

const FRAMEWORKS: Record<string, () => Promise<void>> = {
	async express() {
		const app = (await import('express')).default().use(respond);
		await runService(mesh, { ...times, listen: () => app.listen(port, host, () => process.send?.('ready')) });
		process.channel?.unref();
	},
	async fastify() {
		const app = (await import('fastify')).fastify();
		const streams: ServerResponse[] = [];
		app.get('/*', (request, reply) => {
			if (request.url === '/events') streams.push(reply.raw);
			void respond(request.raw, reply.hijack().raw);
		});
		// Both hooks use the node, which would reject their calls after it has left.
		app.addHook('preClose', async () => {
			for (const stream of streams) stream.end();
			await mesh.request(mesh.name, 'owner');
		});
		app.addHook('onClose', async () => void (await mesh.request(mesh.name, 'owner')));
		const listen = () => app.listen({ port, host }).then(() => app.server);
		await runService(mesh, { drainMs: times.drainMs, listen, close: () => app.close() });
	},
	async nest() {
		const [{ Module }, { NestFactory }] = await Promise.all([import('@nestjs/common'), import('@nestjs/core')]);
		@Module({})
		class AppModule {}
		const app = (await NestFactory.create(AppModule, { logger: ['warn', 'error'] })).use(respond);
		await app.init();
		await runService(mesh, { ...times, listen: () => app.listen(port, host) });
		await app.close();
	},
	async 'socket.io'() {
		const [{ Server }, { createAdapter }] = await Promise.all([import('socket.io'), import('longbow-mesh/socket.io')]);
		const server = createServer(respond);
		const io = new Server(server, { adapter: createAdapter(mesh) });
		io.on('connection', (socket) => socket.on('disconnect', () => io.emit('gone')));
		await runService(mesh, { ...times, listen: () => server.listen(port, host), close: () => io.close() });
	},
};

await FRAMEWORKS[FRAMEWORK]!();
