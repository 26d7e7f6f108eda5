// No callback of the main entry point can end the process. An uncaught error or rejection fails the run of this file.

import { setImmediate } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import {
	createMesh,
	type Delegate,
	type DelegateHost,
	type EventDelegate,
	type Mesh,
	type MeshListeners,
	type MeshOptions,
	runService,
} from '../../src/exports/mesh.ts';
import { nullTransport } from '../../src/mesh/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';

type Callback = () => never;
/** Returns the callback for the place with this name. */
type Faulty = (place: string) => Callback;

const FAULTS: Record<string, () => unknown> = {
	throws: () => JSON.parse('{'),
	rejects: async () => JSON.parse('{'),
	'rejects without an error': () => Promise.reject(),
	'returns a symbol': () => Symbol('nonsense'),
	'returns a bare object': () => Object.assign(Object.create(null), { length: -1, size: 1n }),
};

// The types make these lists complete.
const EVENTS: Record<keyof EventDelegate, 1> = { notifyJoin: 1, notifyLeave: 1, notifyUpdate: 1, notifyRestart: 1 };
const DELEGATE: Record<keyof Delegate, 1> = {
	attach: 1,
	userMessage: 1,
	localState: 1,
	remoteState: 1,
	ackPayload: 1,
	removed: 1,
	leaving: 1,
};
const LISTENERS: Record<keyof MeshListeners, 1> = {
	join: 1,
	suspect: 1,
	alive: 1,
	dead: 1,
	leave: 1,
	update: 1,
	restart: 1,
	conflict: 1,
	rebalance: 1,
	missed: 1,
	event: 1,
};

describe.each(Object.entries(FAULTS))('the process survives a callback that %s', (_, fault) => {
	/** Fails unless each callback has been called. They are no mocks, because a mock handles the rejection. */
	async function withCallbacks(test: (faulty: Faulty) => Promise<unknown>): Promise<void> {
		const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
		onTestFinished(() => warn.mockRestore());
		const uncalled = new Set<string>();
		await test((place) => {
			uncalled.add(place);
			return () => {
				uncalled.delete(place);
				return fault() as never;
			};
		});
		await setImmediate();
		expect([...uncalled]).toEqual([]);
	}

	function inCluster(test: (cluster: TestCluster, faulty: Faulty) => Promise<void>): Promise<void> {
		return withCallbacks((faulty) => runCluster({ onWarning: () => undefined }, (cluster) => test(cluster, faulty)));
	}

	it('in the options and methods of a node', () =>
		inCluster(async (cluster, faulty) => {
			const a = await cluster.start({ ...optionsOf(faulty), name: 'a' });
			register(a, faulty);
			await causeAllEvents(cluster, a);
			expect(await a.leave()).toMatchObject({ told: 1, of: 1 });
		}));

	it('in a provider', () =>
		inCluster(async (cluster, faulty) => {
			let health = (): never => ({}) as never;
			const provider = Object.defineProperty({ name: 'own', watch: faulty('watch') }, 'health', {
				get: () => health(),
			});
			await cluster.start({ name: 'a' });
			const b = await cluster.start({ name: 'b', seeds: ['a'], discovery: [provider as never] });
			health = faulty('health');
			await b.ready({ members: 2 });
		}));

	it('as the listener of a keyring', () =>
		inCluster(async (cluster, faulty) => {
			const keyring = (await cluster.start({ name: 'a', keys: [new Uint8Array(16)] })).keyring!;
			keyring.onChange = faulty('onChange');
			await Promise.allSettled([(async () => keyring.add(new Uint8Array(32)))()]);
			expect(keyring.keys).toHaveLength(2);
		}));

	it.each(['listen', 'close'])('as %s of runService', (option) =>
		inCluster(async (cluster, faulty) => {
			const mesh = await cluster.start({ name: 'a' });
			const stop = new AbortController();
			const service = runService(mesh, { [option]: faulty(option), signal: stop.signal });
			await Promise.allSettled([service, cluster.sleep(5_000).then(() => stop.abort())]);
			expect(cluster.nodes).toEqual([]);
		}),
	);

	it.each(['open', 'perform', 'close'])('as %s of a transport', (method) =>
		withCallbacks(async (faulty) => {
			const transport = { ...nullTransport({ host: '127.0.0.1', port: 1 }), [method]: faulty(method) };
			const starting = createMesh({ transport, seeds: ['127.0.0.1:2'] });
			if (method === 'open')
				return expect(await Promise.allSettled([starting])).toMatchObject([{ status: 'rejected' }]);
			const mesh = await starting;
			await Promise.allSettled([mesh.join(['127.0.0.1:2']), setImmediate().then(() => mesh.close())]);
		}),
	);
});

it.each([
	['an object', {}],
	['a subclass of Promise', class Query extends Promise<void> {}.resolve()],
])('a query that a delegate or the listener of a keyring returns as %s is not run', (_, base) =>
	runCluster({}, async (cluster) => {
		const then = vi.fn();
		let queries = 0;
		const query = () => {
			queries++;
			return Object.assign(base, { then });
		};
		const mesh = await cluster.start({ name: 'a', keys: [new Uint8Array(16)], delegate: { attach: query } });
		mesh.keyring!.onChange = query;
		mesh.keyring!.add(new Uint8Array(32));
		await mesh.leave();
		expect(queries).toBe(2);
		expect(then).not.toHaveBeenCalled();
	}),
);

function optionsOf(faulty: Faulty): MeshOptions {
	const methods = (names: object) => Object.fromEntries(Object.keys(names).map((name) => [name, faulty(name)]));
	return { events: methods(EVENTS), delegate: methods(DELEGATE), onWarning: faulty('onWarning') };
}

function register(mesh: Mesh, faulty: Faulty): void {
	for (const event of Object.keys(LISTENERS)) mesh.on(event as keyof MeshListeners, faulty(`on ${event}`));
	mesh.status.onEvent(faulty('onEvent'));
	mesh.group({ role: 'worker' }).on('rebalance', faulty('rebalance of a group'));
	mesh.registry('users').on('change', faulty('change'));
	mesh.subscribe('topic', faulty('subscribe'));
	mesh.handle('topic', faulty('handle'));
	mesh.own('job', faulty('own'));
	mesh.schedule('tick', 1_000, faulty('schedule'));
	expect(() => mesh.schedule('never', faulty('when'), () => undefined)).toThrow();
	let when = (after: Date): Date => new Date(+after + 1_000);
	mesh.schedule(
		'once',
		(after) => when(after),
		() => undefined,
	);
	when = faulty('a later when');
}

async function causeAllEvents(cluster: TestCluster, a: Mesh): Promise<void> {
	const reaches = (state: string) => cluster.until(() => a.member('b')?.state === state);
	await cluster.sleep(5_000);
	const hosts: DelegateHost[] = [];
	const delegate: Delegate = { attach: (host) => hosts.push(host), localState: () => Uint8Array.of(1) };
	const b = await cluster.start({ name: 'b', delegate });
	await b.ready({ members: 2 });
	hosts[0]?.broadcast(Uint8Array.of(1));
	b.registry('users').add('key');
	await Promise.allSettled([b.setTags({ role: 'worker' }), b.publish('topic'), b.request('a', 'topic')]);
	await cluster.until(() => a.registry('users').keys().length);
	for (const state of ['suspect', 'dead']) {
		const heal = cluster.partition('a', 'b');
		void b.publish('topic');
		await reaches(state);
		heal();
		await reaches('alive');
	}
	await cluster.start({ name: 'a', alias: 'rival' });
	await cluster.sleep(5_000);
	cluster.kill('rival');
	cluster.kill('b');
	await reaches('dead');
	await a.remove('b');
	await (await cluster.restart('b')).ready({ members: 2 });
	await cluster.node('b').leave();
	await (await cluster.start({ name: 'c' })).ready({ members: 2 });
}
