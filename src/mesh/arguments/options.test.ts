// Option validation: each error names the option and its value.

import { hostname } from 'node:os';
import { describe, expect, it } from 'vitest';
import type { MeshOptions } from '../api/mesh.ts';
import { checkOptions, optionWarnings } from './options.ts';
import { ownTags } from './tags.ts';

describe('options', () => {
	it('are all optional', () => {
		expect(checkOptions({})).toMatchObject({ name: hostname(), protocolPeriodMs: 200, vsn: [1, 5, 2, 0, 0, 0] });
	});

	it('are passed to the protocol configuration', () => {
		const config = checkOptions({
			name: 'a',
			suspicionTimeoutMs: 'auto',
			indirectProbes: 5,
			compat: 'serf',
			tags: { role: 'x' },
		});
		expect(config).toMatchObject({
			name: 'a',
			suspicionTimeoutMs: 'auto',
			indirectProbes: 5,
			vsn: [1, 5, 2, 2, 5, 5],
			tags: { role: 'x' },
		});
	});

	it('use the default when undefined', () => {
		const absent = { name: undefined, port: undefined, protocolPeriodMs: undefined } as unknown as MeshOptions;
		expect(checkOptions(absent)).toMatchObject({ name: hostname(), protocolPeriodMs: 200 });
	});

	it.each<[unknown, 'TypeError' | 'RangeError', string]>([
		[{ seed: [] }, 'TypeError', 'createMesh: unknown option "seed"; did you mean seeds?'],
		[{ bind: '0.0.0.0' }, 'TypeError', 'createMesh: unknown option "bind"; did you mean bindHost?'],
		[{ bindPort: 7946 }, 'TypeError', 'createMesh: unknown option "bindPort"; did you mean port?'],
		[{ gosipInterval: 200 }, 'TypeError', 'createMesh: unknown option "gosipInterval"; did you mean gossipIntervalMs?'],
		[{ na: 'a' }, 'TypeError', 'createMesh: unknown option "na"'],
		[
			{ protocolPeriod: 200 },
			'TypeError',
			'createMesh: unknown option "protocolPeriod"; did you mean protocolPeriodMs?',
		],
		[{ vsn: [] }, 'TypeError', 'createMesh: unknown option "vsn"'],
		[{ completelyDifferent: 1 }, 'TypeError', 'createMesh: unknown option "completelyDifferent"'],
		[null, 'TypeError', 'options: null is not an object'],
		[{ name: 7 }, 'TypeError', 'name: 7 is not a string'],
		[{ name: '' }, 'RangeError', 'name: ""'],
		[{ bindHost: 'web1:7946' }, 'TypeError', 'bindHost: "web1:7946" is not an IP address or a host name'],
		[{ bindHost: '10.0.0.256' }, 'TypeError', 'bindHost: "10.0.0.256" is not an IP address or a host name'],
		[{ port: -1 }, 'RangeError', 'port: -1 is not a whole number from 0 to 65535'],
		[{ port: 65_536 }, 'RangeError', 'port: 65536'],
		[{ port: '7946' }, 'TypeError', 'port: "7946" is not a number'],
		[{ advertise: 'http://web1' }, 'RangeError', 'advertise: peer "http://web1": a peer is written host:port'],
		[{ advertise: '0.0.0.0' }, 'RangeError', 'advertise: peer "0.0.0.0": a wildcard'],
		[{ seeds: 'a:1' }, 'TypeError', 'seeds: "a:1" is not an array'],
		[{ seeds: ['fine', 'bad:port'] }, 'RangeError', 'seeds: peer "bad:port"'],
		[{ seeds: [7] }, 'TypeError', "seeds: 7 is not a string, for example '10.0.0.2:7946'"],
		[{ discovery: 'dns' }, 'TypeError', 'discovery: "dns" is not an array of providers'],
		[{ discovery: [1] }, 'TypeError', 'discovery: 1 is not a provider with name, health and watch, for example'],
		[{ discovery: [{ name: 'mine' }] }, 'TypeError', "discovery: { name: 'mine' } is not a provider"],
		[{ weight: 0.5 }, 'RangeError', 'weight: 0.5 is not a whole number from 0 to 1000'],
		[{ keys: [new Uint8Array(17)] }, 'TypeError', 'keys: must be an array of Uint8Arrays'],
		[{ keys: 'secret' }, 'TypeError', 'keys: must be an array of Uint8Arrays'],
		[{ grpcAddress: 'nowhere' }, 'RangeError', 'grpcAddress: "nowhere"'],
		[{ metaAddress: '0.0.0.0:0' }, 'RangeError', 'metaAddress: "0.0.0.0:0"'],
		[{ compat: 'consul' }, 'TypeError', 'compat: "consul"'],
		[{ compat: 'serf', delegate: {} }, 'TypeError', 'delegate: cannot be combined with compat'],
		[{ streams: 'yes' }, 'TypeError', 'streams: "yes" is not a boolean'],
		[{ signal: {} }, 'TypeError', 'signal:'],
		[{ tags: null }, 'TypeError', 'tags: null is not an object'],
		[{ tags: { w: '3' } }, 'TypeError', 'tags: w is a reserved tag'],
		[{ tags: { lb: '1' } }, 'TypeError', 'tags: lb'],
		[{ tags: { grpc: 'a' } }, 'TypeError', 'tags: grpc'],
		[{ tags: { meta: 'a' } }, 'TypeError', 'tags: meta'],
		[{ tags: { replicas: 3 } }, 'TypeError', 'tags: replicas is 3, not a string'],
		[{ ackTimeoutMs: 300, protocolPeriodMs: 250 }, 'RangeError', 'ackTimeoutMs: 300'],
		[{ ackTimeoutMs: 40_000 }, 'RangeError', 'ackTimeoutMs: 40000'],
		[{ advertise: '10.0.1.0/24' }, 'RangeError', 'list its subnet in allowCidrs'],
		[{ bindHost: 'fd00::/8' }, 'TypeError', 'list its subnet in allowCidrs'],
		[{ protocolPeriodMs: 1 }, 'RangeError', 'protocolPeriodMs: 1'],
	])('%j is a %s', (options, kind, text) => {
		const check = () => checkOptions(options as MeshOptions);
		expect(check).toThrow(kind === 'TypeError' ? TypeError : RangeError);
		expect(check).toThrow(text);
	});

	it.each([{ protocolPeriodMs: 50, ackTimeoutMs: 20 }, { ackTimeoutMs: 500 }])(
		'do not include the inherited protocol settings %j',
		(inherited) => {
			const options = Object.create(inherited);
			const config = checkOptions(options);
			expect(config).toMatchObject({ protocolPeriodMs: 200, ackTimeoutMs: 100 });
			expect(optionWarnings(options, config)).toEqual([]);
		},
	);

	it('never include a key in an error message', () => {
		expect(() => checkOptions({ keys: [new Uint8Array(3).fill(171)] })).not.toThrow(/171|ab/);
	});
});

describe('reserved tags', () => {
	it.each<[string, string, string]>([
		['0.0.0.0:3001', '10.0.0.5', '10.0.0.5:3001'],
		['[::]:3001', '10.0.0.5', '10.0.0.5:3001'],
		[':3001', '10.0.0.5', '10.0.0.5:3001'],
		['127.0.0.1:3001', '10.0.0.5', '10.0.0.5:3001'],
		['localhost:3001', '10.0.0.5', '10.0.0.5:3001'],
		['[::1]:3001', 'fd00::5', '[fd00::5]:3001'],
		// The whole cluster is on this host, so the loopback address is reachable.
		['127.0.0.1:3001', '127.0.0.1', '127.0.0.1:3001'],
		['localhost:3001', '::1', 'localhost:3001'],
		['0.0.0.0:3001', '127.0.0.1', '127.0.0.1:3001'],
		['10.9.9.9:3001', '10.0.0.5', '10.9.9.9:3001'],
		['api.example.org:443', '10.0.0.5', 'api.example.org:443'],
		['[fd00::7]:443', '10.0.0.5', '[fd00::7]:443'],
	])('a service at %s of a node at %s is advertised at %s', (service, host, advertised) => {
		expect(ownTags({ grpcAddress: service }, host)).toEqual({ grpc: advertised });
		expect(ownTags({ metaAddress: service }, host)).toEqual({ meta: advertised });
	});

	it('carry the weight only when it is not 1', () => {
		expect(ownTags({}, '10.0.0.5')).toEqual({});
		expect(ownTags({ weight: 1 }, '10.0.0.5')).toEqual({});
		expect(ownTags({ weight: 0 }, '10.0.0.5')).toEqual({ w: '0' });
		expect(ownTags({ weight: 12 }, '10.0.0.5')).toEqual({ w: '12' });
	});
});
