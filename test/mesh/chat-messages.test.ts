// The messages of the chat service, between its rooms and the script of its page, in simulated time.

import { EventEmitter } from 'node:events';
import { describe, expect, it } from 'vitest';
import { createAdapter } from '../../src/socket-io/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { converseOf } from '../support/chat-page.ts';
import { read } from '../support/manual.ts';
import { bindMemoryEngine, type MemoryConnection, openInMemory } from '../support/socket-io/memory-client.ts';
import { createServer, type Server } from '../support/socket-io/packages.ts';

/** Not a literal, because the types that the file imports may not be installed. */
const CHAT = '../../examples/chat/src/chat.ts';
const { serveChat } = await import(CHAT);
const converse = converseOf(read('examples/chat/page/page.js'));

/** Acts at the call. `delay` decides when it replies, or that it fails. */
class Database {
	readonly messages: { id: string; text: string; number: number }[] = [];
	reads = 0;
	delay = (): Promise<void> => Promise.resolve();

	async addMessage(message: { id: string; text: string }) {
		const isSame = ({ id }: { id: string }): boolean => id === message.id;
		if (!this.messages.some(isSame)) this.messages.push({ ...message, number: this.messages.length + 1 });
		await this.delay();
		return this.messages.find(isSame);
	}

	async readMessages(_: string, after: number | null, count: number) {
		this.reads++;
		const page = this.messages.slice(after ?? -count).slice(0, count);
		await this.delay();
		return page;
	}
}

/** A browser window, with as much of a Socket.IO client as the page uses. */
class Window extends EventEmitter {
	readonly shown: string[] = [];
	readonly say = converse(this, ({ text }) => this.shown.push(text));
	readonly #cluster: TestCluster;
	#connection: MemoryConnection | undefined;
	#requests = 0;

	constructor(cluster: TestCluster) {
		super();
		this.#cluster = cluster;
	}

	connect(io: Server): this {
		const opened = openInMemory(io, 'client', { user: 'ada', room: 'lobby' }, (packet, connection) => {
			const [, type, id, json] = /^(\d)(\d*)(.*)$/s.exec(packet)!;
			if (connection !== this.#connection) return;
			if (type === '0') this.emit('connect');
			if (type === '2') this.emit(...(JSON.parse(json!) as [string]));
			if (type === '3') this.emit(`reply ${id}`, ...JSON.parse(json!));
		});
		this.#connection = opened;
		return this;
	}

	disconnect(): void {
		this.#connection = undefined;
	}

	timeout(ms: number) {
		const emitWithAck = (...request: unknown[]) =>
			new Promise((resolve, reject) => {
				this.once(`reply ${++this.#requests}`, resolve);
				this.#connection?.send(`2${this.#requests}${JSON.stringify(request)}`);
				void this.#cluster.sleep(ms).then(reject);
			});
		return { emitWithAck };
	}
}

/** Starts the processes a and b, each with a window. */
async function startChat(cluster: TestCluster) {
	const database = new Database();
	const errors: unknown[] = [];
	async function start(name: string) {
		const mesh = await cluster.start({ name });
		const io = createServer({ adapter: createAdapter(mesh) });
		bindMemoryEngine(io);
		const { close } = serveChat(io, mesh, database, (error: unknown) => errors.push(error));
		return { mesh, io, close };
	}
	const [a, b] = [await start('a'), await start('b')];
	await cluster.sleep(3_000);
	const [ada, bob] = [new Window(cluster).connect(a.io), new Window(cluster).connect(b.io)];
	await cluster.sleep(1_000);
	return { database, errors, a, b, ada, bob };
}

const numbers = (count: number): string[] => Array.from({ length: count }, (_, i) => `${i + 1}`);

describe.each([1, 2, 3])('with seed %i', (seed) => {
	it('both windows show one order when their users talk at once', () =>
		runCluster({ seed }, async (cluster) => {
			const { database, ada, bob } = await startChat(cluster);
			let calls = 0;
			database.delay = () => cluster.sleep((++calls * 7) % 20);
			await Promise.all(numbers(20).flatMap((text) => [ada.say(`a${text}`), bob.say(`b${text}`)]));
			await cluster.sleep(1_000);
			const textsOf = (user: string) => ada.shown.filter((text) => text[0] === user).map((text) => text.slice(1));
			expect([textsOf('a'), textsOf('b')]).toEqual([numbers(20), numbers(20)]);
			expect(bob.shown).toEqual(ada.shown);
		}));

	it('a message whose process is killed before the broadcast is shown once, also when its sender repeats it', () =>
		runCluster({ seed }, async (cluster) => {
			const { database, b, ada, bob } = await startChat(cluster);
			database.delay = () => cluster.sleep(100);
			const confirmed = [ada.say('1'), ada.say('2')];
			await cluster.sleep(50);
			cluster.kill('a');
			ada.disconnect();
			await cluster.until(() => bob.shown.length > 0);
			ada.connect(b.io);
			await Promise.all(confirmed);
			await cluster.sleep(1_000);
			expect([ada.shown, bob.shown]).toEqual([numbers(2), numbers(2)]);
		}));

	it('a process that stops broadcasts the message that it is storing', () =>
		runCluster({ seed }, async (cluster) => {
			const { database, a, ada, bob } = await startChat(cluster);
			database.delay = () => cluster.sleep(3_000);
			void ada.say('last');
			await cluster.sleep(50);
			ada.disconnect();
			await a.close();
			await a.mesh.leave();
			expect(bob.shown).toEqual(['last']);
		}));

	it('the last messages from the other side of a partition appear when it has healed', () =>
		runCluster({ seed }, async (cluster) => {
			const { ada, bob } = await startChat(cluster);
			cluster.partition('a', 'b');
			await cluster.sleep(30_000);
			await ada.say('1');
			cluster.heal();
			await cluster.until(() => bob.shown.length > 0);
			expect([ada.shown, bob.shown]).toEqual([['1'], ['1']]);
		}));
});

it('a window that was away reads all that it has missed, and a new window the latest 100 messages', () =>
	runCluster({}, async (cluster) => {
		const { a, ada, bob } = await startChat(cluster);
		bob.disconnect();
		await Promise.all(numbers(250).map(ada.say));
		bob.connect(a.io);
		const newcomer = new Window(cluster).connect(a.io);
		await cluster.sleep(1_000);
		expect([bob.shown, newcomer.shown]).toEqual([numbers(250), numbers(250).slice(150)]);
	}));

it('a text waits for an earlier one that was lost with its connection', () =>
	runCluster({}, async (cluster) => {
		const { b, ada, bob } = await startChat(cluster);
		ada.disconnect();
		const first = ada.say('1');
		await cluster.sleep(100);
		ada.connect(b.io);
		await cluster.sleep(100);
		await Promise.all([first, ada.say('2')]);
		await cluster.sleep(1_000);
		expect([ada.shown, bob.shown]).toEqual([numbers(2), numbers(2)]);
	}));

it('a message that is said while a window reads the history follows that history', () =>
	runCluster({}, async (cluster) => {
		const { database, b, ada, bob } = await startChat(cluster);
		await ada.say('1');
		await cluster.sleep(1_000);
		database.delay = () => cluster.sleep(1_000);
		const newcomer = new Window(cluster).connect(b.io);
		await cluster.sleep(100);
		database.delay = () => Promise.resolve();
		await bob.say('2');
		await cluster.sleep(2_000);
		expect(newcomer.shown).toEqual(numbers(2));
	}));

it('broadcasts that arrive in order cause no read of the database', () =>
	runCluster({}, async (cluster) => {
		const { database, ada, bob } = await startChat(cluster);
		database.reads = 0;
		await Promise.all(numbers(10).map(ada.say));
		await cluster.sleep(1_000);
		expect([bob.shown, database.reads]).toEqual([numbers(10), 0]);
	}));

it('writes and reads that fail are logged and repeated', () =>
	runCluster({}, async (cluster) => {
		const { database, errors, b, ada, bob } = await startChat(cluster);
		const error = new Error('no database');
		database.delay = () => Promise.reject(error);
		const confirmed = ada.say('1');
		const newcomer = new Window(cluster).connect(b.io);
		await cluster.sleep(1_000);
		database.delay = () => Promise.resolve();
		await confirmed;
		await cluster.sleep(1_000);
		expect([ada.shown, bob.shown, newcomer.shown, errors]).toEqual([['1'], ['1'], ['1'], [error, error]]);
	}));

it('a text of more than 1,000 characters is refused, and the next one is sent', () =>
	runCluster({}, async (cluster) => {
		const { ada } = await startChat(cluster);
		const refusals = await Promise.all([ada.say('x'.repeat(1_001)), ada.say('x'.repeat(1_000))]);
		await cluster.sleep(1_000);
		expect(refusals).toEqual(['it has 1001 characters, and the limit is 1000', undefined]);
		expect(ada.shown).toEqual(['x'.repeat(1_000)]);
	}));

it.each([
	['say', 7, 'text'],
	['say', 'x'.repeat(65), 'text'],
	['say', 'id', { length: 1 }],
	['history', { after: 1 }],
])('the malformed request %j %j does not reach the database', (...request) =>
	runCluster({}, async (cluster) => {
		const { database, ada } = await startChat(cluster);
		database.reads = 0;
		await expect(ada.timeout(1_000).emitWithAck(...request)).rejects.toBeUndefined();
		expect([database.messages, database.reads]).toEqual([[], 0]);
	}),
);
