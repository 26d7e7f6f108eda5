// A WebSocket chat whose rooms span processes: a message reaches every client in the room, on any process.
//
//   npm run example -- chat-rooms                          a demo with two servers in this process
//   npm run example -- chat-rooms chat-1                   one server; prints its URL and gossip address
//   npm run example -- chat-rooms chat-2 127.0.0.1:40001   another server, which joins that address; Ctrl-C leaves
//
// In a browser:
//   const lobby = new WebSocket('ws://127.0.0.1:40002/lobby')
//   lobby.onmessage = ({ data }) => console.log(data)
//   lobby.send('Hello!')

import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { createMesh, type Mesh } from 'longbow-mesh';
import { formatAddress } from 'longbow-mesh/swim';
import { WebSocket, WebSocketServer } from 'ws';

interface ChatMessage {
	readonly room: string;
	readonly text: string;
}

interface Chat {
	readonly mesh: Mesh;
	readonly url: string;
	stop(): Promise<void>;
}

async function startChat(name: string, seeds: readonly string[]): Promise<Chat> {
	// In production, omit `bindHost` and use a fixed `port` (default 7946).
	const mesh = await createMesh({ name, seeds, bindHost: '127.0.0.1', port: 0 });
	const server = new WebSocketServer({ host: '127.0.0.1', port: 0, maxPayload: 16_384 });
	/** The clients of this process, by room. */
	const rooms = new Map<string, Set<WebSocket>>();
	mesh.subscribe('chat', (message) => {
		const { room, text } = message.json<ChatMessage>();
		for (const socket of rooms.get(room) ?? []) socket.send(text);
	});
	server.on('connection', (socket, { url: room = '/' }) => {
		const sockets = rooms.get(room) ?? new Set();
		rooms.set(room, sockets.add(socket));
		socket.on('message', (data) => void mesh.publish('chat', { room, text: String(data) } satisfies ChatMessage));
		socket.on('error', console.error);
		socket.on('close', () => {
			sockets.delete(socket);
			if (sockets.size === 0) rooms.delete(room);
		});
	});
	await once(server, 'listening');
	const stop = async (): Promise<void> => {
		await mesh.leave();
		server.close();
		for (const socket of server.clients) socket.close(1001, 'connect to another server');
	};
	return { mesh, url: `ws://127.0.0.1:${(server.address() as AddressInfo).port}`, stop };
}

async function serve(name: string, seeds: readonly string[]): Promise<void> {
	const { mesh, url, stop } = await startChat(name, seeds);
	console.log(JSON.stringify({ name, url, gossip: formatAddress(mesh.address) }));
	await Promise.race([once(process, 'SIGTERM'), once(process, 'SIGINT')]);
	await stop();
}

async function enter(chat: Chat, room: string): Promise<WebSocket> {
	const socket = new WebSocket(`${chat.url}/${room}`);
	await once(socket, 'open');
	return socket;
}

async function demonstrate(): Promise<void> {
	const first = await startChat('chat-1', []);
	const chats = [first, await startChat('chat-2', [`127.0.0.1:${first.mesh.address.port}`])] as const;
	await Promise.all(chats.map(({ mesh }) => mesh.ready({ members: 2 })));
	const [kitchen, lobby, elsewhere] = [
		await enter(first, 'kitchen'),
		await enter(first, 'lobby'),
		await enter(chats[1], 'lobby'),
	];
	const received = once(elsewhere, 'message');
	kitchen.send('Coffee?');
	lobby.send('Hello!');
	const [text] = await received;
	console.log(`a client of chat-2 received from the lobby of chat-1: ${text}`);
	await Promise.all(chats.map(({ stop }) => stop()));
}

const [name, ...seeds] = process.argv.slice(2);
await (name === undefined ? demonstrate() : serve(name, seeds));
