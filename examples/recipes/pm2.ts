// A worker of PM2's cluster mode that survives `pm2 reload`. The owner of a page counts its visits.

import { createServer } from 'node:http';
import { createMesh, runService } from 'longbow-mesh';

// PM2 sets `name` to the name of the application.
const { name: label, HOST = '127.0.0.1', PORT, GOSSIP_PORT } = process.env;

const mesh = await createMesh({ bindHost: HOST, port: Number(GOSSIP_PORT || 7950), portCount: 4, label });
// These counts start again when a key moves. For counts that must last, see rooms.ts.
const visits = new Map<string, number>();
mesh.handle('visit', (message) => {
	const count = (visits.get(message.text()) ?? 0) + 1;
	visits.set(message.text(), count);
	return { count, by: mesh.name, members: mesh.members.length };
});
// Not `requestByKey`, which can run the handler twice, and so count a visit twice.
const server = createServer(({ url = '/' }, response) =>
	mesh.request(mesh.route(url)[0], 'visit', url).then(
		(reply) => response.end(reply.bytes),
		(error) => response.writeHead(502).end(error.message),
	),
);
server.once('listening', () => process.send?.('ready')); // PM2 then stops the old worker
await runService(mesh, {
	listen: () => server.listen(Number(PORT || 3000), HOST),
	drainMs: 1_000, // time for clients to end their keep-alive connections
});
process.channel?.unref(); // the channel to PM2 would keep the process running
