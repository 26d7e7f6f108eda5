// Mistakes that a compiler would find: in JavaScript, they work as they were meant or cause a warning.

import { EventEmitter } from 'node:events';
import { runInNewContext } from 'node:vm';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { refreshMsOf } from '../../src/discovery/check-options.ts';
import { createStaticDiscovery, type Discovery } from '../../src/discovery/index.ts';
import { checkOptions, optionWarnings } from '../../src/mesh/arguments/options.ts';
import { startNode } from '../../src/mesh/create-mesh.ts';
import { nullTransport } from '../../src/mesh/index.ts';
import { createHashRing } from '../../src/ring/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { createCodec } from '../../src/wire/index.ts';
import { testScope } from '../support/scope.ts';

const noop = (): void => undefined;

async function warningsOf(test: (cluster: TestCluster) => Promise<unknown>): Promise<string[]> {
	const warnings: string[] = [];
	await runCluster({ onWarning: ({ message }) => warnings.push(message) }, test);
	return warnings;
}

describe('a provider', () => {
	const peer = { host: '10.0.0.1', port: 7000 };
	const { host, port } = peer;

	function providerOf(addresses: unknown[], health: unknown = { addresses, answeredAtMs: 1 }): Discovery {
		async function* watch(): AsyncGenerator<unknown> {
			yield addresses;
		}
		return { name: 'own', health, watch } as Discovery;
	}

	function join(provider: Discovery): Promise<string[]> {
		return warningsOf(async (cluster) => {
			await cluster.start({ name: 'a', ip: host, port });
			const b = await cluster.start({ name: 'b', port, discovery: [provider] });
			await b.ready({ members: 2 });
			expect(b.discovery).toMatchObject([{ provider: provider.name, errors: 0 }]);
			expect(b.discovery[0]?.addresses).toContainEqual(peer);
		});
	}

	it('without defaultPort uses the port of the node', async () => {
		expect(await join(createStaticDiscovery({ peers: [host] } as never))).toEqual([]);
	});

	it.each([{ host }, { host, port: '7000' }, host, `${host}:${port}`])('may yield %j as a peer', async (entry) => {
		expect(await join(providerOf([entry]))).toEqual([]);
	});

	it.each([null, 7, 'a b', { port }, { host: 'a.example', port }, { host, port: 70_000 }, { host, port: 'http' }])(
		'that yields %j causes one warning, and its other peers are used',
		async (entry) => {
			expect(await join(providerOf([entry, peer, entry]))).toEqual([
				expect.stringContaining('is ignored; a peer needs'),
			]);
		},
	);

	it.each([null, {}, { addresses: 3 }])('with the health %j lets a first node become ready', (health) =>
		runCluster({}, async (cluster) => {
			const mesh = await cluster.start({ name: 'a', discovery: [providerOf([peer], health)] });
			await mesh.ready();
			expect(mesh.discovery).toMatchObject([{ addresses: [peer], answeredAtMs: expect.any(Number) }]);
		}),
	);

	it.each([new Error('down'), 'down'])('may report %s as its problem', (problem) =>
		runCluster({}, async (cluster) => {
			const mesh = await cluster.start({ name: 'a', discovery: [providerOf([], { problem })] });
			expect(mesh.discovery[0]?.problem).toEqual({ code: 'failed', text: expect.stringContaining('down') });
		}),
	);

	it('reports a resolver that returns objects', () =>
		runCluster({}, async (cluster) => {
			const resolve = async () => [{ address: host, family: 4 }] as never;
			const discovery = [createStaticDiscovery({ peers: ['a.example'], defaultPort: port, resolve })];
			const mesh = await cluster.start({ name: 'a', discovery });
			expect(await cluster.until(() => mesh.discovery[0]?.problem?.text)).toContain('resolve must return strings');
			await mesh.close();
		}));

	it.each([{ answeredAtMs: undefined }, { addresses: [] }])(
		'with a cached list and the health %o is awaited',
		(health) =>
			runCluster({}, async (cluster) => {
				const mesh = await cluster.start({ name: 'a', discovery: [providerOf([peer], health)] });
				await cluster.sleep(20_000);
				expect(mesh.readiness.reasons).toEqual(['Discovery by own has not answered yet.']);
			}),
	);

	it.each([[''], [' '], [false], [true], [[]]])('reads the refreshMs %j as its default, and warns', (given) => {
		const warn = vi.spyOn(process, 'emitWarning').mockImplementation(noop);
		onTestFinished(() => warn.mockRestore());
		expect(refreshMsOf(given as never, 30_000)).toBe(30_000);
		expect(warn.mock.calls).toEqual([[expect.stringContaining('counts as 30000'), { code: 'MESH_OPTION_TYPE' }]]);
	});
});

describe('a delegate', () => {
	class GoEvents {
		NotifyJoin(): void {}
	}
	const shared = { notifyJoin: noop };

	it.each<[object, string]>([
		[{ delegate: shared }, 'delegate: notifyJoin is never called here; pass the object as the option events'],
		[{ events: { userMessage: noop } }, 'pass the object as the option delegate'],
		[{ events: new (class extends GoEvents {})() }, 'events: NotifyJoin is never called; rename it to notifyJoin'],
		[{ delegate: { attach: noop, notifyMsg: noop } }, 'rename it to userMessage'],
		[{ events: { onJoin: noop } }, 'give it one of the methods notifyJoin, notifyLeave'],
		[{ events: new EventEmitter() }, 'it is never called'],
		[{ events: Promise.resolve(shared) }, 'await it'],
	])('that is never called causes a warning (%#)', async (options, text) => {
		const warnings = await warningsOf((cluster) => cluster.start({ name: 'a', ...options }));
		expect(warnings).toEqual([expect.stringContaining(text)]);
	});

	it.each<[string, object]>([
		['has no methods', { events: new (class {})(), delegate: {} }],
		['has further methods', { delegate: { userMessage: noop, notifyMsg: noop, notifyJoin: noop } }],
		['is passed as both options', { events: shared, delegate: shared }],
		['is a proxy', { events: new Proxy({ log: noop }, { get: () => noop }) }],
		['is frozen', { delegate: Object.freeze({ attach: noop }) }],
	])('that %s causes no warning', async (_, options) => {
		expect(await warningsOf((cluster) => cluster.start({ name: 'a', ...options }))).toEqual([]);
	});

	it.each<[string, unknown]>([
		['is async', async () => Uint8Array.of(1)],
		['returns too many bytes', () => new Uint8Array(100_000)],
		['is no function', Uint8Array.of(1)],
	])('whose ackPayload %s causes one warning a minute, and its node answers', async (_, ackPayload) => {
		const warnings = await warningsOf(async (cluster) => {
			const a = await cluster.start({ name: 'a', streams: false });
			await cluster.start({ name: 'b', streams: false, delegate: { ackPayload } as never });
			await cluster.sleep(90_000);
			expect(a.member('b')?.state).toBe('alive');
		});
		expect(warnings).toEqual(Array(2).fill(expect.stringContaining('ackPayload of the delegate failed')));
	});

	it('has its ackPayload omitted only if that does not fit', () => {
		const omitted: string[] = [];
		const lenient = createCodec({ packetBytes: 1_400, onOmittedPayload: ({ message }) => omitted.push(message) });
		const strict = createCodec({ packetBytes: 1_400 });
		const ack = (codec: typeof lenient, payload?: Uint8Array): Uint8Array => {
			const packet = codec.packet();
			packet.ack(1, payload, undefined);
			return packet.finish({ crc: true });
		};
		expect(ack(lenient, new Uint8Array(1_375))).toHaveLength(1_400);
		expect(ack(lenient, new Uint8Array(1_376))).toEqual(ack(strict));
		expect(() => ack(strict, new Uint8Array(1_376))).toThrow(RangeError);
		expect(omitted).toEqual(['1376 bytes do not fit an ack, which has room for 1375']);
	});

	it.each([['a'], [[97]], [runInNewContext('Uint8Array.of(97)')]])('may return %j as its state', (state) =>
		runCluster({}, async (cluster) => {
			const received: number[] = [];
			await cluster.start({ name: 'a', delegate: { localState: () => state } });
			await cluster.start({ name: 'b', delegate: { remoteState: (bytes) => received.push(...bytes) } });
			expect(await cluster.until(() => received[0])).toBe(97);
		}),
	);
});

describe('the options', () => {
	it.each([
		[{ ackTimeoutMs: 199 }, 200, 0],
		[{ ackTimeoutMs: 200 }, 400, 0],
		[{ ackTimeoutMs: 300, protocolPeriodMs: 200 }, 600, 1],
		[{ ackTimeoutMs: 300, protocolPeriodMs: 500 }, 500, 0],
	])('%j give a period of %i ms, and %i warnings', (options, periodMs, warnings) => {
		const config = checkOptions(options);
		expect(config.protocolPeriodMs).toBe(periodMs);
		expect(optionWarnings(options, config)).toHaveLength(warnings);
	});

	it('cause a warning if they are a promise', async () => {
		const warn = vi.fn();
		const options = Promise.resolve({ transport: nullTransport({ host: '127.0.0.1', port: 1 }) });
		const mesh = await startNode(options as never, testScope({ warn }).runtime);
		await mesh.close();
		expect(warn.mock.calls).toEqual([[expect.stringContaining('await it'), { code: 'MESH_OPTION_TYPE' }]]);
	});

	it.each([
		['eventDelegate', 'events'],
		['SecretKey', 'keys'],
		['probeIntervalMs', 'protocolPeriodMs'],
		['static_peers', 'seeds'],
		['AdvertisePort', 'advertise'],
		['CIDRsAllowed', 'allowCidrs'],
	])('reject %s with a hint at %s', (given, meant) => {
		expect(() => checkOptions({ [given]: 1 })).toThrow(`did you mean ${meant}?`);
	});
});

it('a ring takes a member in place of its name', () => {
	const ring = createHashRing();
	const member = { name: 'b' } as never;
	for (const name of ['a', 'b']) ring.add(name);
	expect(ring.has(member)).toBe(true);
	expect(ring.heirs(member)).toMatchObject([{ member: 'a' }]);
	ring.remove(member);
	expect(ring.has('b')).toBe(false);
});
