// The option `targeted` of the Socket.IO adapter on a simulated cluster: who gets an event, and who emits `missed`.

import { describe, expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { type AdapterOptions, createAdapter } from '../../src/socket-io/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { converged } from '../support/simulated.ts';
import { seedsOfSuite, slowIt } from '../support/slow.ts';
import { type Chat, chatOf, serverOn } from '../support/socket-io/chats.ts';
import { connectInMemory } from '../support/socket-io/memory-client.ts';
import { runHistory } from '../support/socket-io/targeted-history.ts';

interface Watched extends Chat {
	/** The `from` of each `missed`. */
	readonly missed: unknown[];
	/** The number of operations that have reached the node. */
	operations: number;
}

type Four = [Watched, Watched, Watched, Watched];

/** No fault of these tests causes a death, which would cause `missed` by itself. */
const PATIENT = { suspicionTimeoutMs: 120_000 };
const NAMESPACE_TOPIC = /^socket\.io#[\da-f]+$/;

async function watch(mesh: Mesh, options: AdapterOptions = { targeted: true }, id?: string): Promise<Watched> {
	const server = serverOn(mesh, {}, options);
	server.sockets.use((socket, next) => {
		Object.assign(socket, { id: id ?? socket.id });
		next();
	});
	const chat: Watched = { ...(await chatOf(mesh, server)), missed: [], operations: 0 };
	mesh.on('missed', ({ from }) => chat.missed.push(from));
	mesh.subscribe('*', ({ topic, from }) => from !== mesh.name && NAMESPACE_TOPIC.test(topic) && chat.operations++);
	return chat;
}

/** Starts a, b, c and d. Only the client of b is in the room `red`. */
async function startFour(cluster: TestCluster): Promise<Four> {
	const start = async (name: string) => watch(await cluster.start({ name, ...PATIENT }));
	const chats: Four = [await start('a'), await start('b'), await start('c'), await start('d')];
	chats[1].socket.join('red');
	await converged(cluster);
	await cluster.sleep(1_000);
	return chats;
}

/** Calls `emit`, and returns the other nodes that it has reached. */
async function reached(cluster: TestCluster, chats: readonly Watched[], emit: () => void): Promise<string> {
	for (const chat of chats) chat.operations = 0;
	emit();
	await cluster.sleep(50);
	return chats.flatMap(({ mesh, operations }) => (operations > 0 ? mesh.name : [])).join(' ');
}

/** Each room causes a new version of the server's list. */
async function createRooms(cluster: TestCluster, { socket }: Chat, count: number): Promise<void> {
	for (let room = 0; room < count; room++) {
		socket.join(`room-${room}`);
		await cluster.sleep(210);
	}
}

describe('the recipients of a targeted event', () => {
	it('are the servers with one of its rooms, or all if that is not known', () =>
		runCluster({}, async (cluster) => {
			const chats = await startFour(cluster);
			const [a, b, c, d] = chats;
			a.socket.join('home');
			c.socket.join(['blue', 7]);
			await d.server.of('/other').adapter.addAll('socket', new Set(['red']));
			await cluster.sleep(50);
			const of = (rooms: (string | number)[]) => reached(cluster, chats, () => a.io.to(rooms).emit('event'));
			expect([await of(['red']), await of([7]), await of(['red', 'blue'])]).toEqual(['b', 'c', 'b c']);
			expect([await of(['home']), await of([a.socket.id])]).toEqual(['', '']);
			for (const rooms of [[], ['nobody'], ['red', 'nobody'], [d.socket.id]]) expect(await of(rooms)).toBe('b c d');
			expect(chats.map(({ events }) => events.length)).toEqual([3, 4, 3, 2]);
			expect(await reached(cluster, chats, () => a.io.to('red').socketsLeave('blue'))).toBe('b c d');
			d.socket.join('red');
			b.socket.leave('red');
			await cluster.sleep(250);
			expect(await of(['red'])).toBe('d');
		}));

	it('include a socket whose own room another socket has joined, or whose id the application has chosen', () =>
		runCluster({}, async (cluster) => {
			const [a, b, c, d] = await startFour(cluster);
			const twins = [await watch(a.mesh, undefined, 'ada'), await watch(d.mesh, undefined, 'ada')];
			c.socket.join([b.socket.id, a.socket.id, 'ada']);
			await cluster.sleep(50);
			for (const room of [b.socket.id, a.socket.id]) a.io.to(room).emit('id');
			twins[0]!.io.to('ada').emit('chosen');
			await cluster.sleep(50);
			expect([a, b, c, ...twins].map(({ events }) => events.join(' '))).toEqual([
				'id',
				'id',
				'id id chosen',
				'chosen',
				'chosen',
			]);
		}));

	it('include a second server in the same process', () =>
		runCluster({}, async (cluster) => {
			const [a] = await startFour(cluster);
			const second = await watch(a.mesh);
			second.socket.join('home');
			a.io.to('home').emit('event');
			await cluster.until(() => second.events.length === 1);
		}));

	it('are all servers for a second after socketsJoin', () =>
		runCluster({}, async (cluster) => {
			const chats = await startFour(cluster);
			const [a, , c] = chats;
			a.io.to(c.socket.id).socketsJoin('red');
			a.io.to('red').emit('first');
			await cluster.sleep(900);
			expect(c.events).toEqual([['first']]);
			a.io.to(c.socket.id).socketsJoin('red');
			await cluster.sleep(900);
			expect(await reached(cluster, chats, () => a.io.to('red').emit('second'))).toBe('b c d');
			await cluster.sleep(100);
			expect(await reached(cluster, chats, () => a.io.to('red').emit('third'))).toBe('b c');
		}));

	it('are all servers while the sender is starting', () =>
		runCluster({}, async (cluster) => {
			const [, b] = await startFour(cluster);
			const { io, socket } = await watch(await cluster.start({ name: 'new' }));
			socket.join('red');
			io.to('red').emit('early');
			await cluster.until(() => b.events.length === 1);
		}));

	it('include nodes with a server without the option', () =>
		runCluster({}, async (cluster) => {
			const chats = await startFour(cluster);
			const [a, , c] = chats;
			const plain = [await watch(await cluster.start({ name: 'e' }), {}), await watch(c.mesh, {})];
			for (const { socket } of plain) socket.join('red');
			c.socket.join('later');
			await cluster.sleep(1_000);
			expect(await reached(cluster, [...chats, plain[0]!], () => a.io.to('red').emit('event'))).toBe('b c e');
			expect(plain.map(({ events }) => events)).toEqual([[['event']], [['event']]]);
		}));

	it('include a dead server, so that its loss is reported when it returns', () =>
		runCluster({}, async (cluster) => {
			const [a, b] = [await watch(await cluster.start({ name: 'a' })), await watch(await cluster.start({ name: 'b' }))];
			for (const { socket } of [a, b]) socket.join('red');
			await cluster.sleep(1_000);
			cluster.pause('b');
			await cluster.until(() => a.mesh.member('b')?.state === 'dead');
			a.io.to('red').emit('event');
			cluster.resume('b');
			await cluster.until(() => b.mesh.status.messages?.lastLoss?.topic?.match(NAMESPACE_TOPIC));
		}));

	slowIt('include a server while its registry is full, which warns once', async () => {
		const warnings: string[] = [];
		await runCluster({ onWarning: ({ node, code }) => warnings.push(`${node} ${code}`) }, async (cluster) => {
			const chats = await startFour(cluster);
			const [a, b, c, d] = chats;
			const rooms = Array.from({ length: 22 }, (_, index) => `${index}`.padEnd(100_000));
			const emit = (room: string) => reached(cluster, chats, () => a.io.to(room).emit('event'));
			c.socket.join([...rooms, 'blue']);
			d.socket.join('blue');
			await cluster.sleep(1_000);
			expect([await emit('red'), await emit('blue')]).toEqual(['b c', 'c d']);
			c.socket.leave(rooms[0]!);
			await cluster.sleep(1_000);
			expect(await emit('red')).toBe('b c');
			c.socket.leave(rooms[1]!);
			await cluster.sleep(1_000);
			expect([await emit('red'), await emit('blue')]).toEqual(['b', 'c d']);
			expect([b, c, d].flatMap(({ missed }) => missed)).toEqual([]);
		});
		expect(warnings).toEqual(['c MESH_REGISTRY_FULL']);
	});
});

describe('a server whose new room does not reach the sender', () => {
	/** The client of c joins `red`, and a emits to it after `afterMs`, without knowing that. */
	async function omit(cluster: TestCluster, afterMs: number): Promise<Four> {
		const chats = await startFour(cluster);
		const [a, , c] = chats;
		cluster.partition('c', 'a', { oneWay: true });
		c.socket.join('red');
		await cluster.sleep(afterMs);
		a.io.to('red').emit('event');
		return chats;
	}

	it.each([
		['after a second', 1_000, 1_500],
		['until its changes expire', 1_000, 20_000],
	])('emits missed if it was left out %s', (_, afterMs, healMs) =>
		runCluster({}, async (cluster) => {
			const [, b, c, d] = await omit(cluster, afterMs);
			await cluster.sleep(healMs / 2);
			c.socket.leave('red');
			await cluster.sleep(healMs / 2);
			cluster.heal();
			await cluster.sleep(10_000);
			expect([c.events, c.missed, b.missed, d.missed]).toEqual([[], ['a'], [], []]);
		}),
	);

	slowIt(
		'emits missed if the sender has forgotten the time of the event, because it has had many other rooms since',
		() =>
			runCluster({}, async (cluster) => {
				const [a, b, c] = await omit(cluster, 1_000);
				const rooms = Array.from({ length: 21 }, (_, index) => `${index}`.padEnd(99_990));
				for (const room of [...rooms, ...rooms.map((each) => `${each}+`)]) {
					b.socket.join(room);
					await cluster.sleep(10);
					a.io.to(room).emit('other');
					b.socket.leave(room);
					await cluster.sleep(30);
				}
				cluster.heal();
				await cluster.sleep(10_000);
				expect(c.missed).toEqual(['a']);
			}),
	);

	slowIt('emits missed if the version of the sender is older than all that it remembers', () =>
		runCluster({}, async (cluster) => {
			const [, , c] = await omit(cluster, 1_000);
			await createRooms(cluster, c, 260);
			cluster.heal();
			await cluster.sleep(10_000);
			expect(c.missed).toEqual(['a']);
		}),
	);

	it('emits no missed if it was only left out in the moment of the join', () =>
		runCluster({}, async (cluster) => {
			const [, , c] = await omit(cluster, 500);
			await cluster.sleep(2_000);
			cluster.heal();
			await cluster.sleep(10_000);
			expect([c.events, c.missed]).toEqual([[], []]);
		}));

	it('emits missed when the sender leaves, and gets its later events', () =>
		runCluster({}, async (cluster) => {
			const [a, b, c, d] = await omit(cluster, 1_000);
			const left = a.mesh.leave();
			a.io.to('red').emit('last');
			await left;
			await cluster.sleep(500);
			expect([c.events, c.missed[0], b.missed, d.missed]).toEqual([[['last']], 'a', [], []]);
		}));

	it.each([true, false])('emits missed if it was taken for its previous process (targeted: %s)', (targeted) =>
		runCluster({}, async (cluster) => {
			const [a, , previous] = await startFour(cluster);
			// Gives the previous process a higher list version than the next process will reach.
			await createRooms(cluster, previous, 5);
			cluster.partition('a', ['b', 'c', 'd']);
			const c = await watch(await cluster.restart('c'), { targeted });
			c.socket.join('red');
			await cluster.sleep(1_000);
			a.io.to('red').emit('event');
			cluster.heal();
			await cluster.sleep(10_000);
			expect([c.events, c.missed]).toEqual([[], ['a']]);
		}),
	);
});

describe('a stall of 1.2 s', () => {
	/** All servers create rooms and emit to `room` ten times a second, and a is paused meanwhile. */
	async function stall(cluster: TestCluster, room: string, during: (chats: Four) => void): Promise<Four> {
		const chats = await startFour(cluster);
		for (let step = 0; step < 40; step++) {
			if (step === 10) cluster.pause('a');
			if (step === 11) during(chats);
			if (step === 22) cluster.resume('a');
			for (const { socket, io } of step >= 10 && step < 22 ? chats.slice(1) : chats) {
				socket.join(`${socket.id} ${step}`);
				io.to(room).emit('event');
			}
			await cluster.sleep(100);
		}
		return chats;
	}

	it('causes no missed if the new rooms had no events', () =>
		runCluster({}, async (cluster) => {
			const chats = await stall(cluster, 'red', () => undefined);
			expect(chats.map(({ missed }) => missed)).toEqual([[], [], [], []]);
			expect(chats[1].events).toHaveLength(4 * 40 - 12);
		}));

	it('causes missed only on the server that has joined the room of the events', () =>
		runCluster({}, async (cluster) => {
			const chats = await stall(cluster, 'red', ([, , c]) => c.socket.join('red'));
			expect(chats.map(({ missed }) => missed)).toEqual([[], [], ['a'], []]);
		}));
});

describe('targeted servers', () => {
	it('send nothing for idle rooms, and for sockets without rooms', () =>
		runCluster({}, async (cluster) => {
			const chats = await startFour(cluster);
			const state = () => chats.map(({ mesh: { status } }) => [status.counters.messages.received, status.registries]);
			const before = state();
			for (let count = 0; count < 100; count++) connectInMemory(chats[0].server, `client-${count}`);
			await cluster.sleep(10_000);
			expect([chats[0].io.sockets.size, state()]).toEqual([101, before]);
		}));

	it('reject an option that is not a boolean', () =>
		runCluster({}, async (cluster) => {
			const mesh = await cluster.start({ name: 'a' });
			expect(() => createAdapter(mesh, { targeted: 'false' as never })).toThrow(
				/^targeted: .false. is not true or false/,
			);
		}));

	it.each(seedsOfSuite(4, 1))('lose nothing and emit no missed through rolling restarts (seed %i)', async (seed) => {
		const { due, lost, missed, saved } = await runHistory(seed, false);
		expect({ lost, missed }).toEqual({ lost: 0, missed: 0 });
		expect(Math.min(due, saved)).toBeGreaterThan(0);
	});

	it.each(seedsOfSuite(20, 1))('emit missed for each event that they lose under faults (seed %i)', async (seed) => {
		const { due, unreported } = await runHistory(seed, true);
		expect(unreported).toEqual([]);
		expect(due).toBeGreaterThan(0);
	});
});
