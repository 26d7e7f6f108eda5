// Socket.IO servers of the release and of the current build in one cluster, as during a rolling upgrade.

import { describe, expect, it } from 'vitest';
import { repository } from '../package/installed.ts';
import { type Build, meshBackend, withOptions } from '../support/socket-io/backends.ts';
import { Deployment } from '../support/socket-io/deployment.ts';
import { type Namespace, namesOf } from '../support/socket-io/packages.ts';
import { hasPackages } from '../support/test-packages.ts';
import { createMeshOf, importEntryPoint } from './entry-points.ts';
import { release } from './release-build.ts';

async function buildIn(directory: string): Promise<Build> {
	const { createAdapter } = await importEntryPoint<Build>(directory, '/socket.io');
	return { createMesh: await createMeshOf(directory), createAdapter };
}

const online = async (io: Namespace): Promise<string> => namesOf(await io.fetchSockets()).join(' ');

/** Each server reaches the clients a1, b1 and c1, and the two other servers. */
async function expectConnected(deployment: Deployment): Promise<void> {
	await deployment.received();
	for (const name of ['a', 'b', 'c']) {
		const io = deployment.server(name).sockets;
		io.emit('file', Buffer.from(name));
		const events = [['file', Buffer.from(name)]];
		expect(await deployment.received()).toEqual({ a1: events, b1: events, c1: events });
		expect(await online(io)).toBe('a1 b1 c1');
		expect((await io.timeout(30_000).emitWithAck('who')).sort()).toEqual(['a1', 'b1', 'c1']);
		expect(await deployment.server(name).of('/control').serverSideEmitWithAck('barrier')).toHaveLength(2);
		await deployment.received();
	}
}

/** Starts a, b and c. The names in `released`, which the test may change, run the release. */
async function deploy(released: Set<string>, targeted = false): Promise<Deployment> {
	const old = withOptions({ targeted }, await buildIn(release));
	const current = withOptions({ targeted }, await buildIn(repository));
	const backend = meshBackend((name) => (released.has(name) ? old : current));
	const deployment = new Deployment(backend, { options: { cleanupEmptyChildNamespaces: true } });
	await deployment.startThree();
	for (const name of ['a1', 'b1', 'c1']) await deployment.connect(name);
	return deployment;
}

describe.runIf(hasPackages('the Socket.IO adapter', 'socket.io', 'socket.io-client'))('Socket.IO servers', () => {
	it('stay connected through a rolling upgrade', async () => {
		const released = new Set(['a', 'b', 'c']);
		const deployment = await deploy(released);
		for (const name of ['a', 'b', 'c']) {
			await deployment.stop(name);
			released.delete(name);
			let first!: Promise<string>;
			await deployment.start(name, (io) => (first = online(io.sockets)));
			expect(await first).toBe(['a1', 'b1', 'c1'].filter((each) => each[0] !== name).join(' '));
			await deployment.connect(`${name}1`);
			await expectConnected(deployment);
		}
	});

	it.each([
		['current', 'a', 'b'],
		['released', 'b', 'a'],
	])('do not wait for a namespace that a %s server has cleaned up', async (_, leaving, staying) => {
		const deployment = await deploy(new Set(['b', 'c']));
		const { nsp } = (await deployment.connect(`${staying}2`, [], '/team-1')).socket;
		const { socket } = await deployment.connect(`${leaving}2`, [], '/team-1');
		await deployment.received();
		for (const each of [nsp, socket.nsp]) expect(await online(each)).toBe('a2 b2');
		socket.on('disconnect', () => socket.nsp.emit('offline'));
		socket.disconnect();
		expect(await deployment.received()).toMatchObject({ [`${staying}2`]: [['offline']] });
		if (leaving === 'a') expect(await online(socket.nsp)).toBe('b2');
		expect(await online(nsp)).toBe(`${staying}2`);
	});

	it('with the option targeted reach the rooms of the released server, before and after its upgrade', async () => {
		const released = new Set(['c']);
		const deployment = await deploy(released, true);
		await deployment.connect('b2', 'red');
		for (const client of ['c2', 'c3']) {
			await deployment.connect(client, 'red');
			await deployment.received();
			for (const name of ['a', 'b', 'c']) {
				deployment.server(name).sockets.to('red').emit('from', name);
				expect(await deployment.received()).toEqual({ b2: [['from', name]], [client]: [['from', name]] });
			}
			await deployment.stop('c');
			released.clear();
			await deployment.start('c');
		}
	});

	it('include released servers in the first fetchSockets of a new namespace', async () => {
		const deployment = await deploy(new Set(['b', 'c']));
		await deployment.connect('b2', [], '/team-1');
		expect(await online(deployment.server('a').of('/team-1'))).toBe('b2');
	});
});
