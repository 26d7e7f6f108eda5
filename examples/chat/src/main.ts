// One process of the chat service: its settings, and the order in which it starts and stops.

import { createMesh, runService } from 'longbow-mesh';
import { createAdapter } from 'longbow-mesh/socket.io';
import { pino } from 'pino';
import { Server } from 'socket.io';
import { createApp } from './app.ts';
import { type CacheTopics, createCache } from './cache.ts';
import { serveChat } from './chat.ts';
import { openDatabase } from './database.ts';

const { NAME, MESH_SEEDS, HOST = '127.0.0.1', PORT, GOSSIP_PORT, DATA = 'data' } = process.env;
const { DRAIN_MS, REPORT_MS = 60_000, TTL_MS = 5_000, LIMIT = 100, WINDOW_MS = 60_000 } = process.env;

const log = pino();
const database = await openDatabase(DATA);
const mesh = await createMesh<CacheTopics>({
	name: NAME,
	bindHost: HOST,
	port: Number(GOSSIP_PORT || 7946),
	seeds: MESH_SEEDS?.split(','),
	onWarning: ({ message, ...fields }) => log.warn(fields, message),
});
// Other members turn to this node from now on, so its listeners and jobs follow without an `await`.
for (const event of ['join', 'suspect', 'dead', 'leave'] as const)
	mesh.on(event, (member, why) => log.info({ event, member: member.name }, why.text));
const limit = { max: Number(LIMIT), timeWindow: Number(WINDOW_MS) };
const topics = createCache(mesh, database.topics, Number(TTL_MS));
const io = new Server({ adapter: createAdapter(mesh), transports: ['websocket'] });
const chat = serveChat(io, mesh, database, (error) => log.error(error, 'a client was not served'));
mesh.schedule('report', Number(REPORT_MS), async ({ dueAt }) => {
	const clients = await io.fetchSockets();
	const report = { dueAt, by: mesh.name, clients: clients.length };
	await database.addReport(report);
	io.emit('report', report);
	log.info({ event: 'report', ...report }, 'the report is stored');
});
const app = createApp({ mesh, log, io, limit, topics });

app.server.once('listening', () => process.send?.('ready'));
await runService(mesh, {
	listen: () => app.listen({ host: HOST, port: Number(PORT || 3000) }).then(() => app.server),
	close: chat.close, // its clients reconnect to another process, and its last messages are broadcast
	drainMs: DRAIN_MS ? Number(DRAIN_MS) : undefined, // meanwhile `/readyz` fails, and the other members take over
});
await app.close();
await database.close();
log.info('stopped');
