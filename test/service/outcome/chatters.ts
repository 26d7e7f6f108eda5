// Socket.IO clients of the chat service, and what they must receive: broadcasts, notices of loss, and who is online.

import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import type { ChatMessage, Converse } from '../../support/chat-page.ts';
import { holdsWithin, until } from '../../support/until.ts';
import { Conversations } from './conversations.ts';
import { type Instance, logOf } from './deployment.ts';
import type { Round } from './plan.ts';

const ROOMS = ['lobby', 'attic'];
const SAY_MS = 200;

interface Socket {
	readonly io: { uri: string };
	on<T>(event: string, listener: (value: T) => void): void;
	connect(): void;
	close(): void;
}

interface Client {
	readonly user: string;
	readonly room: string;
	readonly socket: Socket;
	readonly say: () => Promise<string>;
	connection: Connection;
	/** Whether it has a process only until a new one starts. */
	isGuest: boolean;
	isSaying: boolean;
}

/** The time of a client on one process. */
class Connection {
	readonly user: string;
	readonly room: string;
	readonly server: Instance;
	state: 'connecting' | 'open' | 'closed' = 'connecting';
	/** The texts of the broadcasts. */
	readonly received = new Set<string>();
	/** The latest list of its room, and when it arrived. */
	online = { users: [] as readonly string[], at: 0 };
	/** When it was last notified that it may have missed messages. */
	missedAt = 0;

	constructor(user: string, room: string, server: Instance) {
		this.user = user;
		this.room = room;
		this.server = server;
	}
}

/** A message that its server has accepted. */
interface Said {
	readonly round: Round;
	readonly from: Connection;
	readonly text: string;
	readonly at: number;
	/** The connections that were in the room when it was sent. */
	readonly audience: readonly Connection[];
}

type Delivery = Said & { readonly to: Connection };

// This file runs as a bundle below test/tools.
const { io }: { io(url: string, options: object): Socket } = createRequire(import.meta.url)('socket.io-client');

export class Chatters {
	readonly #clients: Client[] = [];
	readonly #connections: Connection[] = [];
	readonly #said: Said[] = [];
	readonly #conversations: Conversations;
	readonly #timer: NodeJS.Timeout;

	constructor(converse: Converse, currentRound: () => Round) {
		this.#conversations = new Conversations(converse);
		this.#timer = setInterval(() => {
			for (const client of this.#clients) if (!client.isSaying) void this.#say(client, currentRound());
		}, SAY_MS);
	}

	get #present(): Connection[] {
		return this.#connections.filter(({ state }) => state === 'open');
	}

	/** Gives a new process one client in each room: one whose process has ended, or else a new user. */
	enter(server: Instance): void {
		for (const room of ROOMS) {
			const isFree = (each: Client) => each.room === room && (each.isGuest || each.connection.state === 'closed');
			this.#connect(this.#clients.find(isFree) ?? this.#newClient(room, server), server, false);
		}
	}

	stop(): void {
		clearInterval(this.#timer);
		for (const { socket } of this.#clients) socket.close();
	}

	/** Checks that all users see all messages. Those who still have no process become guests of `host`. */
	async verifyConversations(host: Instance): Promise<void> {
		for (const client of this.#clients) if (client.connection.state === 'closed') this.#connect(client, host, true);
		await this.#conversations.verify();
	}

	/**
	 * Checks the broadcasts of a round that has ended, and returns the number of deliveries that were required. The
	 * conversations would not show a fault of the adapter, because the page reads what it has missed from the database.
	 */
	async verifyBroadcasts(round: Round): Promise<number> {
		const due = this.#deliveriesOf(round).filter(({ from, to }) => round.spared(from.server, to.server));
		// A connection that has ended has missed the last broadcasts, but none before them.
		const isOvertaken = ({ from, at, to }: Delivery) =>
			this.#said.some((later) => later.from === from && later.at > at && to.received.has(later.text));
		const missing = () =>
			due.filter((each) => !each.to.received.has(each.text) && (each.to.state === 'open' || isOvertaken(each)));
		await holdsWithin(() => missing().length === 0, 15_000, 250);
		assert.deepEqual(missing().map(describe), [], '[chat] broadcasts were lost');
		return due.length;
	}

	/** Checks that each broadcast that a connected client has lost was followed by a notice and a warning. Returns their number. */
	async verifyLosses(round: Round): Promise<number> {
		const deliveries = this.#deliveriesOf(round);
		const lost = () => deliveries.filter(({ text, to }) => to.state === 'open' && !to.received.has(text));
		const silent = () => {
			const warnedAt = new Map(this.#present.map(({ server }) => [server, lastLossWarningOf(server)]));
			return lost().filter(({ at, to }) => to.missedAt < at || warnedAt.get(to.server)! < at);
		};
		await holdsWithin(() => silent().length === 0, 15_000, 250);
		assert.deepEqual(silent().map(describe), [], '[logs] losses without a warning, or without a notice to the client');
		return lost().length;
	}

	/** The users who were notified since then that they may have missed messages. */
	notifiedOfLoss(since: number): string[] {
		return this.#connections.filter(({ missedAt }) => missedAt >= since).map(({ user }) => user);
	}

	/** Waits until each client lists exactly the connected clients of its room. Returns when the last list arrived. */
	async verifyOnline(withinMs = 15_000): Promise<number> {
		const wrong = () =>
			this.#present.flatMap(({ user, room, online }) => {
				const connected = this.#present.filter((each) => each.room === room).map((each) => each.user);
				return `${connected.sort()}` === `${online.users}` ? [] : [`${user} lists ${online.users}, not ${connected}`];
			});
		await holdsWithin(() => wrong().length === 0, withinMs, 50);
		assert.deepEqual(wrong(), [], '[online] wrong lists');
		return Math.max(...this.#present.map(({ online }) => online.at));
	}

	/** Like `verifyOnline`, once the clients of a process that has ended have noticed it. */
	async verifyOffline(ended: Instance, withinMs?: number): Promise<number> {
		await until('its clients are disconnected', () => this.#present.every(({ server }) => server !== ended));
		return this.verifyOnline(withinMs);
	}

	#deliveriesOf(round: Round): Delivery[] {
		const said = this.#said.filter((each) => each.round === round);
		return said.flatMap((each) => each.audience.map((to) => ({ ...each, to })));
	}

	#newClient(room: string, server: Instance): Client {
		const user = `${room}-${this.#clients.length}`;
		const options = { transports: ['websocket'], autoConnect: false, reconnection: false, forceNew: true };
		const socket = io(server.url, { ...options, auth: { user, room } });
		const say = this.#conversations.enter(user, room, socket);
		const connection = new Connection(user, room, server);
		const client: Client = { user, room, socket, say, connection, isGuest: false, isSaying: false };
		this.#clients.push(client);
		socket.on('welcome', () => (client.connection.state = 'open'));
		socket.on('disconnect', () => (client.connection.state = 'closed'));
		socket.on('online', (users: string[]) => (client.connection.online = { users, at: Date.now() }));
		socket.on('missed', () => (client.connection.missedAt = Date.now()));
		socket.on('message', ({ text }: ChatMessage) => client.connection.received.add(text));
		return client;
	}

	#connect(client: Client, server: Instance, isGuest: boolean): void {
		client.socket.close();
		client.connection = new Connection(client.user, client.room, server);
		client.isGuest = isGuest;
		this.#connections.push(client.connection);
		client.socket.io.uri = server.url;
		client.socket.connect();
	}

	/** A user also talks while there is no connection. */
	async #say(client: Client, round: Round): Promise<void> {
		const { connection: from } = client;
		const audience = this.#present.filter(({ room }) => room === from.room);
		const at = Date.now();
		client.isSaying = true;
		const text = await client.say();
		client.isSaying = false;
		if (client.connection === from) this.#said.push({ round, from, text, at, audience });
	}
}

function describe({ text, to }: Delivery): string {
	return `${text} to ${to.user} on ${to.server.name}`;
}

function lastLossWarningOf(server: Instance): number {
	return logOf(server).findLast(({ code }) => code === 'MESH_MESSAGES_DROPPED')?.time ?? 0;
}
