// The chat rooms. This is plain Socket.IO: the adapter carries each broadcast to the other processes.

import type { Server } from 'socket.io';

export function serveChat(io: Server, server: string): void {
	io.on('connection', (socket) => {
		// A real service takes the user from its authentication.
		const { user, room } = socket.handshake.auth;
		if (typeof user !== 'string' || typeof room !== 'string') return void socket.disconnect(true);
		void socket.join(room);
		socket.emit('welcome', server);
		socket.to(room).emit('notice', `${user} has joined`);
		socket.on('disconnect', () => io.to(room).emit('notice', `${user} has left`));
		socket.on('say', (text: unknown, acknowledge: unknown) => {
			if (typeof text !== 'string' || typeof acknowledge !== 'function') return;
			io.to(room).emit('message', { user, text, server });
			acknowledge();
		});
	});
}
