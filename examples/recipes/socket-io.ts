// A Socket.IO server that shares its rooms with those of all members.
//
// Start it with `NAME=a`, and again with `NAME=b PORT=3001 GOSSIP_PORT=7947 MESH_SEEDS=127.0.0.1:7946`. A client on
// port 3000 then gets `online` when another one connects to port 3001.

import { createServer } from 'node:http';
import { createMesh, runService } from 'longbow-mesh';
import { createAdapter } from 'longbow-mesh/socket.io';
import { Server } from 'socket.io';

const { NAME: name, MESH_SEEDS, HOST = '127.0.0.1', PORT, GOSSIP_PORT, DRAIN_MS } = process.env;
const options = { name, bindHost: HOST, port: Number(GOSSIP_PORT || 7946), seeds: MESH_SEEDS?.split(',') };
const server = createServer();

const mesh = await createMesh(options);
const io = new Server(server, { adapter: createAdapter(mesh) });

async function announce() {
	const sockets = await io.fetchSockets(); // of all servers
	io.emit('online', sockets.length); // to the clients of all servers
}

io.on('connection', (socket) => {
	announce().catch(console.error);
	socket.on('disconnect', () => announce().catch(console.error));
});

await runService(mesh, {
	listen: () => server.listen(Number(PORT || 3000), HOST),
	close: () => io.close(), // runs the disconnect handlers while the node still works
	drainMs: DRAIN_MS ? Number(DRAIN_MS) : undefined,
});
