// Messages between running nodes: publish, request and query over real sockets.

import { expect, it, onTestFinished } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { createNodeTransport, type Transport } from '../../src/net/index.ts';
import { agree, at, start } from '../support/mesh.ts';
import { until } from '../support/until.ts';

async function cluster(count: number, options: Parameters<typeof start>[1] = {}): Promise<[Mesh, ...Mesh[]]> {
	const first = await start('n0', options);
	const rest = Array.from({ length: count - 1 }, (_, i) => start(`n${i + 1}`, { seeds: [at(first)], ...options }));
	const meshes: [Mesh, ...Mesh[]] = [first, ...(await Promise.all(rest))];
	await agree(meshes, meshes.map(({ name }) => name).join(' '));
	return meshes;
}

it('a published message reaches every member, including the sender', async () => {
	const meshes = await cluster(4, { keys: [new Uint8Array(32).fill(3)], label: 'messages' });
	const received: string[] = [];
	for (const mesh of meshes) {
		mesh.subscribe('evict', (message) => received.push(`${mesh.name} from ${message.from}: ${message.text()}`));
	}
	expect(await meshes[1]!.publish('evict', 'user:42')).toEqual({ told: 3, of: 3 });
	expect(received.sort()).toEqual(meshes.map(({ name }) => `${name} from n1: user:42`));
});

it("a request returns the small or large response of the recipient's handler", async () => {
	const [a, b] = (await cluster(2)) as [Mesh, Mesh];
	b.handle('repeat', (message) => message.text().repeat(1_000));
	expect((await a.request(b.self, 'repeat', 'x')).text()).toHaveLength(1_000);
	expect((await a.request('n1', 'repeat', 'x'.repeat(1_000))).text()).toHaveLength(1_000_000);
	const failure = { code: 'MESH_HANDLER_FAILED', message: expect.stringContaining('8388608') };
	await expect(a.request('n1', 'repeat', 'x'.repeat(8_400))).rejects.toMatchObject(failure);
	await expect(a.request('n1', 'other')).rejects.toMatchObject({ code: 'MESH_NO_HANDLER' });
});

it('a caller warns of requests that AbortSignal.timeout keeps ending', async () => {
	const warnings: string[] = [];
	const [a, b] = (await cluster(2, { onWarning: ({ message }) => warnings.push(message) })) as [Mesh, Mesh];
	b.handle('poll', () => new Promise(() => undefined));
	const poll = (): void =>
		void a.request('n1', 'poll', '', { signal: AbortSignal.timeout(1_000) }).catch(() => undefined);
	const polls = setInterval(poll, 100);
	onTestFinished(() => clearInterval(polls));
	await until('the caller warns', () => warnings.some((text) => text.includes('requests to n1 for "poll"')), 45_000);
	expect(a.status.messages?.timeouts).toMatchObject([{ member: 'n1', topic: 'poll' }]);
});

it('the calls of a node that has not joined yet reach the members', async () => {
	const meshes = await cluster(3);
	const received: string[] = [];
	for (const mesh of meshes) {
		mesh.handle('who', () => undefined);
		mesh.subscribe('evict', () => received.push(mesh.name));
	}
	const mesh = await start('new', { seeds: [at(meshes[0])], weight: 0 });
	const keys = Array.from({ length: 30 }, (_, i) => i);
	const replies = Promise.all(keys.map((key) => mesh.requestByKey(key, 'who', '', { timeoutMs: 30_000 })));
	expect(await mesh.publish('evict')).toEqual({ told: 3, of: 3 });
	expect((await replies).map(({ from }) => from)).toEqual(keys.map((key) => meshes[0].ring.owner(key)));
	const brief = await start('brief', { seeds: [at(meshes[0])] });
	void brief.publish('evict');
	await brief.leave();
	expect(received.sort()).toEqual(['n0', 'n0', 'n1', 'n1', 'n2', 'n2']);
});

it('a handler that forwards a key of its leaving member gets the reply of the successor', async () => {
	const meshes = await cluster(3, { leaveTimeoutMs: 30_000 });
	const [caller, owner] = meshes as [Mesh, Mesh];
	let key = 0;
	while (caller.ring.owners(key, 2).join() !== 'n1,n2') key++;
	for (const mesh of meshes)
		mesh.handle('who', async () => (mesh.owns(key) ? mesh.name : (await mesh.requestByKey(key, 'who')).text()));
	owner.handle('export', async () => {
		await Promise.resolve();
		void owner.leave();
		return (await caller.requestByKey(key, 'who')).text();
	});
	expect((await caller.request('n1', 'export', '', { timeoutMs: 30_000 })).text()).toBe('n2');
	await owner.leave();
});

it('a request by key is answered by the successor of an owner that closes while its handler runs', async () => {
	const meshes = await cluster(3);
	const [caller] = meshes;
	let key = 0;
	while (caller.ring.owners(key, 2).join() !== 'n1,n2') key++;
	const owner = meshes[1]!;
	owner.handle('echo', () => owner.close().then(() => 'too late'));
	for (const mesh of [caller, meshes[2]!]) mesh.handle('echo', ({ bytes }) => bytes);
	const reply = await caller.requestByKey(key, 'echo', 'hello', { timeoutMs: 30_000 });
	expect(reply.text()).toBe('hello');
	expect(reply.from).not.toBe('n1');
});

it('a backlog for a subscriber that blocks is spread over the turns of the event loop, which answer the pings', async () => {
	const [slow, sender] = (await cluster(4, { suspicionTimeoutMs: 30_000 })) as [Mesh, Mesh];
	const cell = new Int32Array(new SharedArrayBuffer(4));
	const turnOfCall: number[] = [];
	let turn = 0;
	slow.subscribe('work', () => {
		turnOfCall.push(turn);
		setImmediate(() => turn++);
		Atomics.wait(cell, 0, 0, 100);
	});
	for (let i = 0; i < 16; i++) void sender.send(slow.name, 'work', i);
	await until('all calls are made', () => turnOfCall.length === 16);
	expect(new Set(turnOfCall).size).toBeGreaterThanOrEqual(12);
});

it('a query returns a result for each member', async () => {
	const meshes = await cluster(4);
	for (const mesh of meshes.slice(0, 3)) mesh.handle('name', () => mesh.name);
	const results = await meshes[3]!.query('name');
	expect(results.map((each) => (each.status === 'fulfilled' ? each.value.text() : each.reason.code))).toEqual([
		'n0',
		'n1',
		'n2',
		'MESH_NO_HANDLER',
	]);
	const [one] = await meshes[3]!.query('name', undefined, { to: ['n1'] });
	expect(one).toMatchObject({ from: 'n1', status: 'fulfilled' });
});

it('leave() lets running handlers reply and delivers queued messages', async () => {
	const [a, b] = (await cluster(2, { leaveTimeoutMs: 30_000 })) as [Mesh, Mesh];
	const sizes: number[] = [];
	a.subscribe('handover', ({ bytes }) => sizes.push(bytes.length));
	const accepted = new Promise<(reply: string) => void>((resolve) => b.handle('work', () => new Promise(resolve)));
	const reply = a.request(b.name, 'work', undefined, { timeoutMs: 30_000 });
	const finish = await accepted;
	const leaving = b.leave();
	const { probes } = b.status.counters;
	await until('the leaving node has run for two more periods', () => b.status.counters.probes >= probes + 2);
	void b.publish('handover', new Uint8Array(500_000));
	finish('done');
	await leaving;
	expect([(await reply).text(), sizes]).toEqual(['done', [500_000]]);
});

it('links do not count towards the limit of incoming connections', async () => {
	const transport = createNodeTransport({ host: '127.0.0.1', port: 0, streams: true, maxAcceptedPerHost: 2 });
	const hub = await start('hub', { transport, suspicionTimeoutMs: 30_000 });
	for (const count of [1, 2, 3]) {
		const mesh = await start(`n${count}`, { seeds: [at(hub)], suspicionTimeoutMs: 30_000 });
		await until(`the hub has ${count} links`, async () => {
			await mesh.send('hub', 't', new Uint8Array(2_000));
			return hub.status.sizes.links === count;
		});
	}
	expect(hub.status.sizes.links).toBe(3);
});

it("a link that goes silent on an application's own transport loses no message", async () => {
	const real = createNodeTransport({ host: '127.0.0.1', port: 0, streams: true });
	let silent: number | undefined;
	const transport: Transport = {
		faults: real.faults,
		open: (deliver) => real.open(deliver),
		close: () => real.close(),
		perform(output) {
			if (output.type === 'write' && output.bytes.length > 2_000) silent ??= output.stream;
			if (!('stream' in output) || output.stream !== silent) real.perform(output);
		},
	};
	const a = await start('a', { transport, suspicionTimeoutMs: 30_000 });
	await agree([a, await start('b', { seeds: [at(a)], suspicionTimeoutMs: 30_000 })], 'a b');
	await until('a link has gone silent', async () => {
		expect(await a.publish('t', new Uint8Array(4_000))).toEqual({ told: 1, of: 1 });
		return silent !== undefined;
	});
});
