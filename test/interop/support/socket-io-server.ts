// A Socket.IO server with the mesh adapter, in its own process: `<name> [seed]`. It prints its ports, and leaves on SIGTERM.

import { once } from 'node:events';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import type { AddressInfo } from 'node:net';
import { resolve } from 'node:path';
import { createMesh } from '../../../src/mesh/index.ts';
import { createAdapter } from '../../../src/socket-io/index.ts';

type Callback = (result: unknown) => void;
interface Socket {
	readonly handshake: { readonly auth: { readonly room: string; readonly bytes: number } };
	data: unknown;
	join(room: string): void;
	on(event: string, listener: (command: string, room: string, data: unknown, done: Callback) => void): void;
}

const [name = '', ...seeds] = process.argv.slice(2);
const mesh = await createMesh({ name, seeds, bindHost: '127.0.0.1', port: 0 });
const { Server } = createRequire(resolve('test/tools/package.json'))('socket.io');
const http = createServer();
const io = new Server(http);
io.adapter(createAdapter(mesh));
io.on('name', (done: Callback) => done(name));

for (const namespace of [io.of('/'), io.of('/other')]) {
	const commands: Record<string, (room: string, data: unknown) => unknown> = {
		servers: () => namespace.adapter.serverCount(),
		emit: (room, data) => namespace.to(room).emit('event', data),
		emitModel: (room) => namespace.to(room).emit('event', { password: 'secret', toJSON: () => ({ at: new Date(0) }) }),
		emitWithAck: (room) => namespace.to(room).timeout(15_000).emitWithAck('ping'),
		join: (room, other) => namespace.in(room).socketsJoin(other),
		fetch: async () => (await namespace.fetchSockets()).map(({ data }: Socket) => data),
		names: () => namespace.serverSideEmitWithAck('name'),
		kick(room, data) {
			namespace.to(room).emit('event', data);
			namespace.in(room).disconnectSockets();
		},
	};
	namespace.on('connection', (socket: Socket) => {
		socket.join(socket.handshake.auth.room);
		socket.data = name.padEnd(socket.handshake.auth.bytes);
		socket.on('run', async (command, room, data, done) => done(await commands[command]!(room, data)));
	});
}

await once(http.listen(0, '127.0.0.1'), 'listening');
process.once('SIGTERM', async () => {
	await io.close();
	await mesh.leave();
});
console.log(mesh.address.port, (http.address() as AddressInfo).port);
