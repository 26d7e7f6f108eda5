// Short names: where the search domains come from, and which name the DNS provider takes.

import { Resolver } from 'node:dns/promises';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { type NameServer, startNameServer } from '../../test/support/name-server.ts';
import { createDnsDiscovery, type DnsDiscoveryOptions } from './dns.ts';
import * as queries from './dns-queries.ts';
import * as retry from './retry.ts';
import { isSearchedFirst, type SearchSettings, searchNames } from './search-domains.ts';

it.each<[Partial<SearchSettings>, string[]]>([
	[{}, []],
	[{ resolvConf: 'search a.test\tb.test. a.test # c.test\r\noptions ndots:5\n' }, ['web.a.test', 'web.b.test.']],
	[{ resolvConf: 'search a.test\ndomain b.test\n#search c.test' }, ['web.b.test']],
	[{ resolvConf: 'search a.test', localDomain: 'b.test' }, ['web.b.test']],
	[{ resolvConf: 'search .', hostName: 'host.a.test' }, []],
	[{ hostName: 'host.a.test' }, ['web.a.test']],
])('the settings %j complete a name to %j', (settings, names) => {
	expect(searchNames('web', { localDomain: undefined, resolvConf: '', hostName: 'host', ...settings })).toEqual(names);
});

it.each<[string, string, string | undefined, boolean]>([
	['web', '', undefined, true],
	['web.dev', '', undefined, false],
	['_gossip._udp.web', '', undefined, false],
	['web.dev', 'options timeout:1 ndots:2', undefined, true],
	['_gossip._udp.web.dev', 'options ndots:5', undefined, true],
	['_gossip._udp.web.dev', 'options ndots:3', undefined, false],
	['web.dev.svc', 'options ndots:5', undefined, false],
	['_gossip._udp.web.dev.svc', 'options ndots:5', undefined, false],
	['web.dev', 'options ndots:5\noptions ndots:1 # ndots:5\n#options ndots:5', undefined, false],
	['web', 'options ndots:5', 'ndots:0', false],
])('%s with the file %j and RES_OPTIONS %j is searched first: %s', (name, resolvConf, resOptions, expected) => {
	expect(isSearchedFirst(name, { localDomain: undefined, hostName: 'host', resolvConf, resOptions })).toBe(expected);
});

describe('the DNS provider', () => {
	const unchanged = (): void => undefined;
	let server: NameServer;

	beforeEach(async () => {
		server = await startNameServer();
		vi.stubEnv('LOCALDOMAIN', 'a.test b.test c.test');
		vi.stubEnv('RES_OPTIONS', 'ndots:0');
		// The name server of the test takes the place of the system's.
		const { DnsQueries } = queries;
		function onLoopback(): queries.DnsQueries {
			return new DnsQueries([server.address]);
		}
		vi.spyOn(queries, 'DnsQueries').mockImplementation(onLoopback);
		publish('web.b.test', '10.0.0.2');
		publish('web.c.test', '10.0.0.3');
	});

	afterEach(async () => {
		vi.restoreAllMocks();
		vi.unstubAllEnvs();
		await server.close();
	});

	function publish(name: string, address: string): void {
		server.zone.set(name, [{ type: 'A', address }]);
	}

	/** The hosts and the problem after the first round, and after the round that follows each change. */
	async function rounds(options: Partial<DnsDiscoveryOptions>, ...changes: (() => void)[]): Promise<string[]> {
		const discovery = createDnsDiscovery({ record: 'web', defaultPort: 7946, ...options });
		const abort = new AbortController();
		const results: string[] = [];
		vi.spyOn(retry, 'pause').mockImplementation(async () => {
			const { addresses, problem } = discovery.health;
			results.push(`${addresses.map(({ host }) => host)} ${problem?.code ?? ''}`.trim());
			if (changes.length === 0) abort.abort();
			changes.shift()?.();
		});
		for await (const _ of discovery.watch(abort.signal));
		return results;
	}

	it.each(['web', 'tasks', '_gossip._udp.web'])('finds %s in the first domain that has the record', async (record) => {
		server.zone.set(`${record}.a.test`, []);
		for (const name of ['tasks.b.test', '_gossip._udp.web.b.test'])
			server.zone.set(name, [{ type: 'SRV', target: 'web.b.test', port: 7946 }]);
		expect(await rounds({ record })).toEqual(['10.0.0.2']);
	});

	it('prefers the name as written as soon as it exists, and keeps its peers when it disappears', async () => {
		const results = await rounds(
			{},
			() => publish('web', '10.0.0.1'),
			() => server.zone.delete('web'),
		);
		expect(results).toEqual(['10.0.0.2', '10.0.0.1', '10.0.0.1 unresolved']);
	});

	it('does not move to a later domain when its name disappears', async () => {
		expect(await rounds({}, () => server.zone.delete('web.b.test'))).toEqual(['10.0.0.2', '10.0.0.2 unresolved']);
	});

	it.each([
		['web', 'unreachable'],
		['web.a.test', 'unresolved'],
	])('does not search past a failed query for %s', async (name, code) => {
		server.broken.set(name, 'SERVFAIL');
		expect(await rounds({}, () => server.broken.clear())).toEqual([code, '10.0.0.2']);
	});

	it('does not search with a final dot, or with given servers', async () => {
		expect(await rounds({ record: 'web.' })).toEqual(['unresolved']);
		expect(await rounds({ servers: [server.address] })).toEqual(['unresolved']);
	});

	it('searches for a name that exists without addresses, as a top-level domain does', async () => {
		server.zone.set('web', []);
		expect(await rounds({})).toEqual(['10.0.0.2']);
	});

	it.each(['SERVFAIL', 'REFUSED'] as const)('searches after %s twice in a row', async (fault) => {
		server.broken.set('web', fault);
		expect(await rounds({}, unchanged, unchanged)).toEqual(['unreachable', '10.0.0.2', '10.0.0.2']);
	});

	it('does not search after rejections that are not in a row', async () => {
		const reject = (): void => void server.broken.set('web', 'SERVFAIL');
		reject();
		expect(await rounds({}, () => server.broken.clear(), reject)).toEqual([
			'unreachable',
			'10.0.0.2',
			'10.0.0.2 unreachable',
		]);
	});

	it('does not search after one failed query for a plain name with SRV records', async () => {
		server.zone.set('web', [{ type: 'SRV', target: '10.0.0.1', port: 7946 }]);
		server.broken.set('SRV web', 'SERVFAIL');
		expect(await rounds({}, () => server.broken.clear())).toEqual(['no-record', '10.0.0.1']);
	});

	it('does not search after a timeout, even if another query is rejected', async () => {
		server.broken.set('web', 'SERVFAIL');
		// A real timeout takes 3 s.
		vi.spyOn(Resolver.prototype, 'resolve6').mockRejectedValue(
			Object.assign(new Error('timeout'), { code: 'ETIMEOUT' }),
		);
		expect(await rounds({}, unchanged, unchanged)).toEqual(['unreachable', 'unreachable', 'unreachable']);
		expect(new Set(server.questions)).toEqual(new Set(['A web']));
	});

	it('does not search once the name as written has answered', async () => {
		publish('web', '10.0.0.1');
		const results = await rounds(
			{},
			() => server.zone.set('web', []),
			() => server.broken.set('web', 'REFUSED'),
			unchanged,
		);
		expect(results).toEqual(['10.0.0.1', '10.0.0.1 no-record', '10.0.0.1 unreachable', '10.0.0.1 unreachable']);
	});

	describe('with the ndots of a pod', () => {
		beforeEach(() => {
			vi.stubEnv('RES_OPTIONS', 'ndots:5');
			publish('web', '10.0.0.1');
		});

		const removeFromDomains = (): void => {
			for (const name of ['web.b.test', 'web.c.test']) server.zone.delete(name);
		};

		it('takes a short name from a search domain, and stays there when that fails or loses it', async () => {
			const reject = (): void => void server.broken.set('web.a.test', 'SERVFAIL');
			const results = await rounds({}, reject, unchanged, () => server.broken.clear(), removeFromDomains);
			expect(results.map((each) => each.replace('10.0.0.2', '').trim())).toEqual([
				'',
				'unreachable',
				'unreachable',
				'',
				'unresolved',
			]);
			expect(server.questions).not.toContain('A web');
		});

		it('takes a short name as written only until a search domain has it', async () => {
			removeFromDomains();
			expect(await rounds({}, () => publish('web.c.test', '10.0.0.3'))).toEqual(['10.0.0.1', '10.0.0.3']);
		});

		it('takes a short name as written after a search domain has failed twice in a row', async () => {
			server.broken.set('web.a.test', 'REFUSED');
			const results = await rounds({}, unchanged, () => server.broken.clear());
			expect(results).toEqual(['unreachable', '10.0.0.1', '10.0.0.2']);
		});

		it('keeps following a short name as written when a search domain fails', async () => {
			removeFromDomains();
			expect(await rounds({}, () => server.broken.set('web.a.test', 'SERVFAIL'))).toEqual(['10.0.0.1', '10.0.0.1']);
		});

		it('reports a short name as missing, and not as unreachable, if a search domain stays broken', async () => {
			server.zone.delete('web');
			server.broken.set('web.a.test', 'SERVFAIL');
			expect(await rounds({}, unchanged)).toEqual(['unreachable', 'unresolved']);
		});

		it('does not lose a longer name to a search domain that has every name', async () => {
			publish('web.b.test.a.test', '10.0.0.9');
			expect(await rounds({ record: 'web.b.test' })).toEqual(['10.0.0.2']);
		});

		it('searches for a longer name after REFUSED twice in a row', async () => {
			server.broken.set('web.dev.svc', 'REFUSED');
			publish('web.dev.svc.b.test', '10.0.0.4');
			expect(await rounds({ record: 'web.dev.svc' }, unchanged)).toEqual(['unreachable', '10.0.0.4']);
		});

		it('does not search with given servers', async () => {
			expect(await rounds({ servers: [server.address] })).toEqual(['10.0.0.1']);
		});
	});
});
