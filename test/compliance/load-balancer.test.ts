// A seed that is a load balancer, which keeps each UDP flow on one backend and distributes TCP connections.

import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { agree, at, names, start } from '../support/mesh.ts';

const HOST = '127.0.0.1';

/** UDP always goes to the first backend, TCP to each in turn. Backends can be added later. */
async function startBalancer(backends: readonly Mesh[]): Promise<string> {
	let connections = 0;
	const tcp = createServer({ allowHalfOpen: true }, (client) => {
		const backend = backends[connections++ % backends.length];
		if (!backend) return void client.destroy();
		const upstream = connect({ ...backend.address, allowHalfOpen: true }).on('error', () => client.destroy());
		client.on('error', () => upstream.destroy());
		client.pipe(upstream).pipe(client);
	});
	await once(tcp.listen(0, HOST), 'listening');
	const { port } = tcp.address() as AddressInfo;
	const [front, back] = [createSocket('udp4').bind(port, HOST), createSocket('udp4').bind(0, HOST)];
	let clientPort = 0;
	front.on('message', (bytes, from) => {
		clientPort = from.port;
		if (backends[0]) back.send(bytes, backends[0].address.port, HOST);
	});
	back.on('message', (bytes) => front.send(bytes, clientPort, HOST));
	onTestFinished(() => {
		for (const socket of [tcp, front, back]) socket.close();
	});
	return `${HOST}:${port}`;
}

it('a node that reaches itself keeps trying', async () => {
	const backends: Mesh[] = [];
	const a = await start('a');
	const b = await start('b', { seeds: [await startBalancer(backends)] });
	backends.push(b, b, a);
	await agree([a, b], 'a b');
});

it('a node that reaches only its own group keeps trying', async () => {
	const [a, b] = [await start('a'), await start('b')];
	const c = await start('c', { seeds: [at(b), await startBalancer([b, b, a])] });
	await agree([a, b, c], 'a b c');
});

it('join() resolves with the members behind the balancer', async () => {
	const [a, b] = [await start('a'), await start('b')];
	await b.join([await startBalancer([b, b, a])]);
	expect(names(b)).toBe('a b');
});

it('the only backend joins without merging its own state', async () => {
	const merged: Uint8Array[] = [];
	const a = await start('a', {
		delegate: { localState: () => Uint8Array.of(1), remoteState: (state) => void merged.push(state) },
	});
	expect(await a.join([await startBalancer([a])])).toMatchObject([{ ok: true, members: 1 }]);
	expect(merged).toEqual([]);
});
