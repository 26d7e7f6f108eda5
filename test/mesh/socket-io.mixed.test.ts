// The Socket.IO adapter on a simulated cluster: start, shutdown, faults, other members and idle traffic.

import { describe, expect, it } from 'vitest';
import { utf8, xxHash32 } from '../../src/base/index.ts';
import { createAdapter } from '../../src/socket-io/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { converged, startNodes } from '../support/simulated.ts';
import { slowIt } from '../support/slow.ts';
import { type Chat, chatOn, serverOn, startChats } from '../support/socket-io/chats.ts';
import { createServer, type Namespace, namesOf } from '../support/socket-io/packages.ts';
import { testPackage } from '../support/test-packages.ts';

const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8];

const online = async (io: Namespace): Promise<string> => namesOf(await io.fetchSockets()).join(' ');

/** Runs the test on a simulated cluster. The adapter's warnings must match `warnings`. */
async function run(test: (cluster: TestCluster) => unknown, { seed = 1, loss = 0, warnings = [] as RegExp[] } = {}) {
	const seen: string[] = [];
	const onWarning = ({ code, message }: { code: string; message: string }): void => {
		if (code === 'MESH_MESSAGES_DROPPED' || code === 'MESH_LISTENER_FAILED') seen.push(message);
	};
	await runCluster({ seed, network: { loss }, onWarning }, test);
	expect(seen).toEqual(warnings.map((warning) => expect.stringMatching(warning)));
}

describe('Socket.IO', () => {
	describe('a starting server', () => {
		it.each(SEEDS)('reaches all servers with its first calls, in order (seed %i)', (seed) =>
			run(
				async (cluster) => {
					const chats = await startChats(cluster, ['a', 'b', 'c', 'd', 'e', 'f']);
					const io = serverOn(await cluster.start({ name: 'new', seeds: ['a'] })).sockets;
					io.emit('first');
					const calls = [online(io), io.timeout(60_000).emitWithAck('second'), io.serverSideEmitWithAck('name')];
					const [names, ...acknowledgements] = await Promise.all(calls);
					expect(names).toBe('a b c d e f');
					for (const each of acknowledgements) expect([...each].sort().join(' ')).toBe(names);
					for (const { events } of chats) expect(events).toEqual([['first'], ['second']]);
				},
				{ seed, loss: seed % 2 === 0 ? 0.05 : 0 },
			),
		);

		it('does not wait until a job with a quorum makes the node ready', () =>
			run(async (cluster) => {
				await startChats(cluster, ['a']);
				const mesh = await cluster.start({ name: 'b' });
				mesh.own('report', () => undefined, { quorum: 2 });
				expect([await online(serverOn(mesh).sockets), mesh.readiness.ready]).toEqual(['a', false]);
			}));

		it('serves its own clients at once, and names the cause of a timeout', () =>
			run(async (cluster) => {
				const { io, events } = await chatOn(await cluster.start({ name: 'a', seeds: ['10.9.9.9'] }));
				io.emit('local');
				expect(events).toEqual([['local']]);
				await expect(io.timeout(500).fetchSockets()).rejects.toThrow(/has not joined the cluster\. No known peer/);
				expect(await online(io)).toBe('a');
			}));

		it('warns when it holds too much, and when it leaves before it has joined', () =>
			run(
				async (cluster) => {
					const mesh = await cluster.start({ name: 'a', seeds: ['10.9.9.9'] });
					const io = serverOn(mesh).sockets;
					for (let count = 0; count < 11; count++) io.emit('large', Buffer.alloc(1_000_000));
					await mesh.leave();
				},
				{ warnings: [/too many wait/, /stopped before it had joined/] },
			));

		it('delivers its event if it leaves as soon as it is ready', () =>
			run(async (cluster) => {
				const [{ events }] = await startChats(cluster, ['a']);
				const mesh = await cluster.start({ name: 'script' });
				createServer({ adapter: createAdapter(mesh) }).sockets.emit('notice');
				await mesh.ready();
				await mesh.leave();
				expect(events).toEqual([['notice']]);
			}));

		it('is found although its node ran without a server at first', () =>
			run(async (cluster) => {
				const [late] = await startNodes(cluster, ['late']);
				const [a] = await startChats(cluster, ['a']);
				expect(await online(a.io)).toBe('a');
				await chatOn(late);
				await cluster.sleep(50);
				expect(await online(a.io)).toBe('a late');
			}));

		it('is found although its first server lookup gets no reply', () =>
			run(async (cluster) => {
				const patient = { suspicionTimeoutMs: 60_000 };
				const [late] = await startNodes(cluster, ['late'], patient);
				const [a] = await startChats(cluster, ['a'], patient);
				expect(await online(a.io)).toBe('a');
				// A reply that the partition leaves without its acknowledgement would count as dropped.
				await cluster.until(() => late.status.sizes.queuedBytes === 0);
				cluster.partition('a', 'late');
				await chatOn(late);
				await cluster.sleep(8_000);
				cluster.heal();
				await cluster.sleep(10_000);
				expect(await online(a.io)).toBe('a late');
			}));
	});

	describe('shutdown', () => {
		function reportLeaving({ io, socket }: Chat): void {
			socket.on('disconnect', async () => io.emit('online', await online(io)));
		}

		it.each(SEEDS)('leave waits for fetchSockets in a disconnect handler, and for its event (seed %i)', (seed) =>
			run(
				async (cluster) => {
					const [a, b] = await startChats(cluster, ['a', 'b', 'c']);
					reportLeaving(b);
					await b.server.close();
					await b.mesh.leave();
					expect(a.events).toEqual([['online', 'a c']]);
				},
				{ seed, loss: seed % 2 === 0 ? 0.05 : 0 },
			),
		);

		it('a call goes on without a server that leaves before it has responded', () =>
			run(async (cluster) => {
				const [a, b, c] = await startChats(cluster, ['a', 'b', 'c']);
				b.io.on('vote', (done: (name: string) => void) => done('b'));
				c.io.on('vote', () => void c.mesh.leave());
				expect(await a.io.serverSideEmitWithAck('vote')).toEqual(['b']);
			}));

		it('all servers stop at once without a warning', () =>
			run(async (cluster) => {
				const chats = await startChats(cluster, ['a', 'b', 'c']);
				for (const chat of chats) reportLeaving(chat);
				await Promise.all(chats.map(({ server, mesh }) => Promise.resolve(server.close()).then(() => mesh.leave())));
			}));

		it.each(['leave', 'close'] as const)('after %s, calls cover the local server and cause one warning', (stop) =>
			run(
				async (cluster) => {
					const [, { mesh, io }] = await startChats(cluster, ['a', 'b']);
					await mesh[stop]();
					const before = cluster.now;
					io.emit('lost');
					const calls = [online(io), io.timeout(60_000).emitWithAck('who'), io.serverSideEmitWithAck('name')];
					expect([await Promise.all(calls), cluster.now]).toEqual([['b', ['b'], []], before]);
				},
				{ warnings: [/await io\.close\(\) before mesh\.leave\(\)/] },
			),
		);

		it('an event after leave causes a warning', () =>
			run(
				async (cluster) => {
					const [, { mesh, io }] = await startChats(cluster, ['a', 'b']);
					await mesh.leave();
					io.emit('lost');
					await cluster.sleep(1);
				},
				{ warnings: [/has left the cluster/] },
			));
	});

	describe('faults', () => {
		it.each([
			['kill', [/^a message to c .* declared dead$/]],
			['restart', []],
		] as const)('calls in flight go on without a server after a %s', (fault, warnings) =>
			run(
				async (cluster) => {
					const [{ io }] = await startChats(cluster, ['a', 'b', 'c']);
					cluster.pause('c');
					const calls = [online(io), io.timeout(60_000).emitWithAck('who'), io.serverSideEmitWithAck('name')];
					await cluster.sleep(20);
					await cluster[fault]('c');
					expect(await Promise.all(calls)).toEqual(['a b', ['a', 'b'], ['b']]);
				},
				{ warnings: [...warnings] },
			),
		);

		it('a listener of restart gets the answer of the new server, also if it is older than the adapter', () =>
			run(async (cluster) => {
				const mesh = await cluster.start({ name: 'a' });
				const answers: unknown[] = [];
				mesh.on('restart', async () => answers.push(await io.serverSideEmitWithAck('name')));
				const { io } = await chatOn(mesh);
				await cluster.start({ name: 'b' }, (b) => void serverOn(b));
				await converged(cluster);
				await cluster.restart('b');
				await cluster.until(() => answers.length > 0);
				expect(answers).toEqual([['b']]);
			}));

		it('a timeout names the server that has not responded', () =>
			run(async (cluster) => {
				const [{ io }] = await startChats(cluster, ['a', 'b', 'c']);
				cluster.pause('c');
				await expect(io.timeout(500).fetchSockets()).rejects.toThrow('timeout reached: missing 1 responses, from c');
			}));

		it('servers find each other after a partition, also from a listener of join', () =>
			run(
				async (cluster) => {
					const [a, b] = await startChats(cluster, ['a', 'b']);
					cluster.partition('a', 'b');
					await cluster.until(() => a.mesh.members.length + b.mesh.members.length === 2);
					expect(await online(a.io)).toBe('a');
					cluster.heal();
					expect(await new Promise((resolve) => a.mesh.on('join', () => resolve(online(a.io))))).toBe('a b');
					await converged(cluster);
					expect(await online(b.io)).toBe('a b');
				},
				{ warnings: [/may have missed events/, /may have missed events/] },
			));

		it.each([
			['no warning', 'shop#1f', []],
			['a warning', 'socket.io#1f', ['b']],
		])('%s of missed events follows a loss of only the topic %s', async (_, topic, expected) => {
			const warned: string[] = [];
			const onWarning = ({ node, message }: { node: string; message: string }): void => {
				if (message.includes('may have missed events')) warned.push(node);
			};
			await runCluster({ onWarning }, async (cluster) => {
				const [a, b] = await startChats(cluster, ['a', 'b'], { suspicionTimeoutMs: 60_000 });
				await cluster.sleep(1_000);
				const missed = new Promise((resolve) => b.mesh.on('missed', resolve));
				cluster.partition('a', 'b');
				await a.mesh.publish(topic);
				cluster.heal();
				expect(await missed).toEqual({ from: 'a', topic });
			});
			expect(warned).toEqual(expected);
		});

		slowIt('a server that may have missed events warns at once, and of further losses after 10 s', () =>
			run(
				async (cluster) => {
					await startChats(cluster, ['a']);
					await startNodes(cluster, ['b', 'c', 'd', 'e', 'f']);
					await cluster.sleep(3_000);
					for (const name of ['b', 'c', 'd']) {
						cluster.kill(name);
						await cluster.sleep(2_500);
					}
					await cluster.sleep(30_000);
				},
				{ warnings: [/may have missed events from b$/, /may have missed events from other servers$/] },
			),
		);
	});

	describe('other members', () => {
		it('a stalled member without a server, or with another key, delays no call', () =>
			run(async (cluster) => {
				const [wildcard, other] = await startNodes(cluster, ['wildcard', 'other', 'plain']);
				const requests: string[] = [];
				wildcard.handle('*', ({ from }) => requests.push(from!));
				const { events } = await chatOn(other, {}, { key: 'shop' });
				const [{ io }] = await startChats(cluster, ['a', 'b']);
				io.emit('chat');
				await cluster.sleep(100);
				for (const name of ['wildcard', 'other', 'plain']) cluster.pause(name);
				expect(namesOf(await io.timeout(50).fetchSockets())).toEqual(['a', 'b']);
				expect([events, requests.sort()]).toEqual([[], ['a', 'b', 'other']]);
			}));

		it('two servers in one process are two servers for all', () =>
			run(async (cluster) => {
				const [a, b] = await startChats(cluster, ['a', 'b']);
				const second = await chatOn(b.mesh);
				b.io.emit('chat');
				for (const { io } of [a, b]) expect([await online(io), await io.adapter.serverCount()]).toEqual(['a b b', 3]);
				expect(second.events).toEqual([['chat']]);
			}));

		it('operations with the flag local do not reach them', () =>
			run(async (cluster) => {
				const [a, b] = await startChats(cluster, ['a', 'b']);
				b.socket.join('old');
				const { local } = a.io;
				local.emit('note');
				local.socketsJoin('new');
				local.socketsLeave('old');
				expect(await local.timeout(500).emitWithAck('who')).toEqual(['a']);
				expect(namesOf(await local.fetchSockets())).toEqual(['a']);
				local.disconnectSockets();
				expect(await online(a.io)).toBe('b');
				expect([b.events, [...b.socket.rooms]]).toEqual([[], [b.socket.id, 'old']]);
			}));

		it('allSockets lists only the local sockets, unlike fetchSockets', () =>
			run(async (cluster) => {
				const [{ io, socket }] = await startChats(cluster, ['a', 'b']);
				expect([await io.allSockets(), await online(io)]).toEqual([new Set([socket.id]), 'a b']);
			}));

		it('a server that acknowledges twice gives one response', () =>
			run(async (cluster) => {
				const [a, b, c] = await startChats(cluster, ['a', 'b', 'c']);
				b.io.on('vote', (done: (vote: string) => void) => ['b', 'b again'].map(done));
				c.io.on('vote', (done: (vote: string) => void) => cluster.sleep(100).then(() => done('c')));
				expect(await a.io.serverSideEmitWithAck('vote')).toEqual(['b', 'c']);
			}));

		it('namespaces whose names have the same hash do not get the events of each other', () =>
			run(async (cluster) => {
				const names = ['/team-25667-chat', '/team-123188-chat'] as const;
				expect(xxHash32(utf8(names[0]))).toBe(xxHash32(utf8(names[1])));
				const [a, b] = await startChats(cluster, ['a', 'b']);
				const received: string[] = [];
				for (const name of names) b.server.of(name).on('note', () => received.push(name));
				a.server.of(names[0]).serverSideEmit('note');
				await online(a.io);
				expect(received).toEqual([names[0]]);
			}));

		it('a server with another parser gets the JSON form of an event', () =>
			run(async (cluster) => {
				const [a] = await startChats(cluster, ['a']);
				const mesh = await cluster.start({ name: 'b' });
				serverOn(mesh, { parser: testPackage('socket.io-msgpack-parser') }).sockets.emit('at', new Date(0));
				await cluster.until(() => a.events.length > 0);
				expect(a.events).toEqual([['at', new Date(0).toJSON()]]);
			}));

		it('binary data arrives from any depth, and from toJSON', () =>
			run(async (cluster) => {
				const [a, b] = await startChats(cluster, ['a', 'b']);
				const bytes = Buffer.from('bytes');
				const nested = (depth: number): unknown => (depth === 0 ? bytes : { list: [nested(depth - 1)] });
				const received: unknown[] = [];
				b.io.on('value', (value: unknown) => received.push(value));
				for (const value of [nested(1), nested(20), { toJSON: () => ({ bytes }) }]) a.io.serverSideEmit('value', value);
				await cluster.until(() => received.length === 3);
				expect(received).toEqual([nested(1), nested(20), { bytes }]);
			}));

		slowIt('2,000 idle namespaces on three servers send nothing', () =>
			run(async (cluster) => {
				const chats = await startChats(cluster, ['a', 'b', 'c']);
				await cluster.sleep(1_000);
				const sent = () => chats.map(({ mesh }) => ({ ...mesh.status.counters.messages }));
				const before = sent();
				for (const { server } of chats) for (let team = 0; team < 2_000; team++) server.of(`/team-${team}`);
				await cluster.sleep(60_000);
				expect(sent()).toEqual(before);
				expect(await chats[0].server.of('/team-7').adapter.serverCount()).toBe(3);
			}),
		);
	});

	describe('data that cannot be sent', () => {
		const cycle: Record<string, unknown> = {};
		cycle.self = cycle;

		it.each([
			['a BigInt', 1n, 'BigInt'],
			['a cycle', cycle, 'circular'],
			['too many bytes', 'x'.repeat(9_000_000), 'exceed the limit of 8388608'],
		])('%s fails a call at once, with the cause', (_, data, cause) =>
			run(
				async (cluster) => {
					const [a, b] = await startChats(cluster, ['a', 'b']);
					b.socket.data = data;
					b.io.on('value', (done: (value: unknown) => void) => done(data));
					const before = cluster.now;
					const socket = `^b cannot respond: the data or handshake of the socket ${b.socket.id} .*${cause}`;
					await expect(a.io.fetchSockets()).rejects.toThrow(new RegExp(socket));
					await expect(a.io.serverSideEmitWithAck('value')).rejects.toThrow(cause);
					await expect(a.io.serverSideEmitWithAck('name', data)).rejects.toThrow(cause);
					a.io.serverSideEmit('note', data);
					expect(cluster.now - before).toBeLessThan(100);
				},
				{ warnings: [/the socket/, /an acknowledgement/, /the event "name"/, /the event "note"/] },
			),
		);

		it('an oversized event reaches only local clients, with a warning', () =>
			run(
				async (cluster) => {
					const [a, b] = await startChats(cluster, ['a', 'b']);
					a.io.emit('large', 'x'.repeat(9_000_000));
					await online(a.io);
					expect([a.events.length, b.events.length]).toEqual([1, 0]);
				},
				{ warnings: [/the event "large" in the Socket.IO namespace "\/" cannot be sent/] },
			));
	});
});
