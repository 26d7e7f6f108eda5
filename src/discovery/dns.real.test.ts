// DNS discovery against a name server on loopback: record types, TTLs and failed queries.

import { Resolver } from 'node:dns/promises';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { type NameServer, startNameServer } from '../../test/support/name-server.ts';
import { until } from '../../test/support/until.ts';
import { formatAddress, seededRandom } from '../base/index.ts';
import { type Discovery, isResolving, recheck } from './discovery.ts';
import { createDnsDiscovery } from './dns.ts';
import { DnsQueries } from './dns-queries.ts';

const SERVICE = '_gossip._udp.mesh.test';
const REFRESH_MS = 40;

let server: NameServer;
let stops: (() => Promise<void>)[];

beforeEach(async () => {
	server = await startNameServer();
	stops = [];
});

afterEach(async () => {
	for (const stop of stops) await stop();
	await server.close();
});

function discover(record: string, refreshMs = REFRESH_MS): Discovery {
	const random = seededRandom(1);
	return createDnsDiscovery({ record, defaultPort: 7946, servers: [server.address], refreshMs, random });
}

/** Collects the address lists as strings until the test ends. `members` returns the cluster size. */
function reading(discovery: Discovery, members = () => 1): string[] {
	const abort = new AbortController();
	const lists: string[] = [];
	const done = (async () => {
		for await (const list of discovery.watch(abort.signal, undefined, members))
			lists.push(list.map(formatAddress).join(' '));
	})();
	stops.push(() => {
		abort.abort();
		return done;
	});
	return lists;
}

function asked(question: string): number {
	return server.questions.filter((each) => each === question).length;
}

/** Waits for two more queries, so that the response to the first has been processed. */
async function anotherRound(question: string): Promise<void> {
	const before = asked(question);
	await until(`${question} is asked again`, () => asked(question) >= before + 2);
}

function twoTargets(): void {
	server.zone.set(SERVICE, [
		{ type: 'SRV', target: 'n1.mesh.test', port: 7001 },
		{ type: 'SRV', target: 'n2.mesh.test', port: 7002 },
	]);
	server.zone.set('n1.mesh.test', [
		{ type: 'A', address: '10.0.0.1' },
		{ type: 'AAAA', address: 'fd00::1' },
	]);
	server.zone.set('n2.mesh.test', [
		{ type: 'A', address: '10.0.0.2' },
		{ type: 'A', address: '10.0.0.3' },
	]);
}

describe('discovery by DNS', () => {
	it('resolves the targets and ports of an SRV record to IPv4 and IPv6 addresses', async () => {
		twoTargets();
		const discovery = discover(SERVICE);
		const lists = reading(discovery);
		await until('a first list', () => lists.length === 1);
		expect(lists[0]).toBe('10.0.0.1:7001 10.0.0.2:7002 10.0.0.3:7002 [fd00::1]:7001');
		expect(discovery.health).toMatchObject({ provider: 'dns', errors: 0, problem: undefined });
		expect(discovery.health.answeredAtMs).toBeTypeOf('number');
	});

	it('takes all SRV targets that are IP addresses at once, without a query', async () => {
		twoTargets();
		const hosts = Array.from({ length: 20 }, (_, i) => `10.0.1.${10 + i}`);
		server.zone.set(
			SERVICE,
			[...hosts, '0.0.0.0', 'n2.mesh.test'].map((target) => ({ type: 'SRV', target, port: 7 })),
		);
		const lists = reading(discover(SERVICE));
		await until('a first list', () => lists.length > 0);
		expect(lists[0]).toBe(['10.0.0.2', '10.0.0.3', ...hosts].map((host) => `${host}:7`).join(' '));
		expect(asked('A 10.0.1.10')).toBe(0);
	});

	it('counts a name with only wildcard addresses as missing, and keeps its peers', async () => {
		const blocked = { type: 'AAAA', address: '::' } as const;
		server.zone.set('mesh.test', [{ type: 'A', address: '10.0.0.9' }, blocked]);
		const discovery = discover('mesh.test');
		const lists = reading(discovery);
		await until('a first list', () => lists.length === 1);
		server.zone.set('mesh.test', [{ type: 'A', address: '0.0.0.0' }, blocked]);
		await until('the problem is seen', () => discovery.health.problem?.code === 'unresolved');
		expect(lists).toEqual(['10.0.0.9:7946']);
	});

	it('knows the TTL of a name with more than 256 addresses', async () => {
		server.zone.set(
			'mesh.test',
			Array.from({ length: 257 }, (_, i) => ({ type: 'A', address: `10.0.${i >> 8}.${i & 255}`, ttl: 7 })),
		);
		const { hosts, ttlMs } = await new DnsQueries([server.address]).addresses('mesh.test', []);
		expect([hosts.length, ttlMs]).toEqual([257, 7_000]);
	});

	it('combines the A and AAAA records of a name with the gossip port', async () => {
		server.zone.set('mesh.test', [
			{ type: 'AAAA', address: 'fd00::9' },
			{ type: 'A', address: '10.0.0.9' },
		]);
		const lists = reading(discover('mesh.test'));
		await until('a first list', () => lists.length === 1);
		expect(lists[0]).toBe('10.0.0.9:7946 [fd00::9]:7946');
		expect(asked(`SRV mesh.test`)).toBe(0);
	});

	it('queries a plain name without addresses as SRV, and keeps its peers while that query fails', async () => {
		twoTargets();
		server.zone.set('api.mesh.test', [{ type: 'SRV', target: 'n2.mesh.test', port: 32_768 }]);
		const discovery = discover('api.mesh.test');
		const lists = reading(discovery);
		await until('a first list', () => lists.length === 1);
		expect(discovery.health).toMatchObject({ errors: 0, problem: undefined });
		server.broken.set('SRV', 'SERVFAIL');
		await until('the problem is seen', () => discovery.health.problem?.code === 'unreachable');
		expect(lists).toEqual(['10.0.0.2:32768 10.0.0.3:32768']);
		server.zone.set('api.mesh.test', [{ type: 'A', address: '10.0.0.9' }]);
		await until('the address replaces them', () => lists.at(-1) === '10.0.0.9:7946');
	});

	it('reports that a plain name has no address, even if the server fails the query for SRV', async () => {
		server.zone.set('mesh.test', []);
		server.broken.set('SRV', 'SERVFAIL');
		const discovery = discover('mesh.test');
		reading(discovery);
		expect(await until('a problem is seen', () => discovery.health.problem)).toMatchObject({ code: 'no-record' });
	});

	it('reports added and removed addresses, and ignores a change of order', async () => {
		twoTargets();
		const lists = reading(discover(SERVICE));
		await until('a first list', () => lists.length === 1);
		server.zone.set(SERVICE, [...(server.zone.get(SERVICE) ?? [])].reverse());
		await anotherRound(`SRV ${SERVICE}`);
		expect(lists).toHaveLength(1);
		server.zone.set(SERVICE, [{ type: 'SRV', target: 'n2.mesh.test', port: 7002 }]);
		await until('the change is told', () => lists.length === 2);
		expect(lists[1]).toBe('10.0.0.2:7002 10.0.0.3:7002');
	});

	it.each([
		['does not exist', () => server.zone.delete(SERVICE), 'unresolved', /does not exist \(ENOTFOUND\)/],
		['is empty', () => server.zone.set(SERVICE, []), 'no-record', /has no record of this type \(ENODATA\)/],
		[
			'says that there is no service',
			() => server.zone.set(SERVICE, [{ type: 'SRV', target: '.', port: 0 }]),
			'no-record',
			/has no record of this type/,
		],
		['is a refusal', () => server.broken.set('SRV', 'SERVFAIL'), 'unreachable', /ESERVFAIL/],
	])('keeps its addresses and retries when the response %s', async (_, spoil, code, text) => {
		twoTargets();
		const discovery = discover(SERVICE);
		const lists = reading(discovery);
		await until('a first list', () => lists.length === 1);
		spoil();
		await until('the problem is seen', () => discovery.health.problem?.code === code);
		expect(discovery.health.problem?.text).toMatch(text);
		expect(discovery.health.problem?.text).toContain(
			`dig @127.0.0.1 -p ${server.address.split(':')[1]} SRV ${SERVICE}`,
		);
		expect(discovery.health.addresses).toHaveLength(4);
		expect(discovery.health.errors).toBeGreaterThan(0);
		server.broken.clear();
		twoTargets();
		await until('the problem is over', () => discovery.health.problem === undefined);
		expect(lists).toHaveLength(1);
	});

	it('resolves at most 16 targets per round, and all targets after a few rounds', async () => {
		const hosts = Array.from({ length: 100 }, (_, i) => `n${i}.mesh.test`);
		server.zone.set(
			SERVICE,
			hosts.map((target) => ({ type: 'SRV', target, port: 7946 })),
		);
		for (const [i, host] of hosts.entries()) server.zone.set(host, [{ type: 'A', address: `10.0.1.${i}` }]);
		const discovery = discover(SERVICE);
		const lists = reading(discovery);
		await until('the list is incomplete', () => isResolving(discovery));
		await until('all are known', () => discovery.health.addresses.length === 100);
		expect(isResolving(discovery)).toBe(false);
		expect(lists.slice(0, 7).map((list) => list.split(' ').length)).toEqual([16, 32, 48, 64, 80, 96, 100]);
		const rounds = asked(`SRV ${SERVICE}`);
		// One SRV query, plus A and AAAA for 16 hosts.
		expect(server.questions.length).toBeLessThanOrEqual(rounds * 33);
		// Every target is resolved again, least recently resolved first.
		server.zone.set('n7.mesh.test', [{ type: 'A', address: '10.0.2.7' }]);
		await until('the change is told', () => lists.at(-1)?.includes('10.0.2.7:7946') === true);
		expect(asked(`SRV ${SERVICE}`) - rounds).toBeLessThanOrEqual(9);
	});

	it('stops waiting for the remaining targets when a round throws', async () => {
		server.zone.set(
			SERVICE,
			Array.from({ length: 17 }, (_, i) => ({ type: 'SRV', target: `n${i}.mesh.test`, port: 7946 })),
		);
		const discovery = discover(SERVICE);
		const wasResolving: boolean[] = [];
		// Only the first round gets a resolver, so one target remains.
		const { setServers } = Resolver.prototype;
		using configure = vi.spyOn(Resolver.prototype, 'setServers');
		configure.mockImplementationOnce(setServers).mockImplementation(() => {
			wasResolving.push(isResolving(discovery));
			throw new Error('no resolver');
		});
		reading(discovery);
		await until('two rounds have thrown', () => wasResolving.length >= 2);
		expect(wasResolving.slice(0, 2)).toEqual([true, false]);
	});

	it('resolves two targets per round after joining, new targets first', async () => {
		const known = Array.from({ length: 16 }, (_, i) => `n${i}.mesh.test`);
		const list = (targets: readonly string[]): void => {
			const rows = targets.map((target) => ({ type: 'SRV', target, port: 7946 }) as const);
			server.zone.set(SERVICE, rows);
		};
		list(known);
		for (const [i, host] of known.entries()) server.zone.set(host, [{ type: 'A', address: `10.0.1.${i}` }]);
		let members = 1;
		const lists = reading(discover(SERVICE), () => members);
		await until('a first list', () => lists.length === 1);
		members = 16;
		await anotherRound(`SRV ${SERVICE}`);
		server.questions.length = 0;
		server.zone.set('new.mesh.test', [{ type: 'A', address: '10.0.2.1' }]);
		list([...known, 'new.mesh.test']);
		await until('the new one is told', () => lists.at(-1)?.includes('10.0.2.1:7946') === true);
		// A query may have been in flight when the record changed.
		const rounds = asked(`SRV ${SERVICE}`);
		expect(rounds).toBeLessThanOrEqual(2);
		expect(server.questions.length).toBeLessThanOrEqual(rounds * 5 + 4);
	});

	it('keeps the addresses of a failing target and updates the others', async () => {
		twoTargets();
		const discovery = discover(SERVICE);
		const lists = reading(discovery);
		await until('a first list', () => lists.length === 1);
		server.zone.delete('n1.mesh.test');
		server.zone.set('n2.mesh.test', [{ type: 'A', address: '10.0.0.4' }]);
		await until('the change is told', () => lists.length === 2);
		expect(lists[1]).toBe('10.0.0.1:7001 10.0.0.4:7002 [fd00::1]:7001');
		expect(discovery.health.problem).toMatchObject({ code: 'unresolved' });
		expect(discovery.health.problem?.text).toContain('n1.mesh.test');
	});

	it('keeps the last addresses while no target resolves', async () => {
		twoTargets();
		const discovery = discover(SERVICE);
		const lists = reading(discovery);
		await until('a first list', () => lists.length === 1);
		server.zone.set(SERVICE, [{ type: 'SRV', target: 'n3.mesh.test', port: 7003 }]);
		await until('the problem is seen', () => discovery.health.problem?.code === 'unresolved');
		expect(discovery.health.addresses).toHaveLength(4);
		server.zone.set('n3.mesh.test', [{ type: 'A', address: '10.0.0.3' }]);
		await until('the change is told', () => lists.length === 2);
		expect(lists[1]).toBe('10.0.0.3:7003');
	});

	it('keeps the addresses of a family that fails while the other one answers', async () => {
		twoTargets();
		const discovery = discover(SERVICE);
		const lists = reading(discovery);
		await until('a first list', () => lists.length === 1);
		server.broken.set('AAAA', 'SERVFAIL');
		await until('the problem is seen', () => discovery.health.problem?.code === 'unreachable');
		server.zone.set('n1.mesh.test', [{ type: 'A', address: '10.0.0.8' }]);
		await until('the change is told', () => lists.length === 2);
		expect(lists[1]).toBe('10.0.0.2:7002 10.0.0.3:7002 10.0.0.8:7001 [fd00::1]:7001');
		// An empty response for one family is not a failure, and removes its addresses.
		server.broken.clear();
		await until('it is gone', () => lists.length === 3);
		expect(lists[2]).toBe('10.0.0.2:7002 10.0.0.3:7002 10.0.0.8:7001');
	});

	it('retries a nonexistent name and resolves it once it is created', async () => {
		const discovery = discover(SERVICE);
		const lists = reading(discovery);
		await until('two failures', () => discovery.health.errors >= 2);
		expect(lists).toEqual([]);
		expect(discovery.health.answeredAtMs).toBeUndefined();
		twoTargets();
		await until('a first list', () => lists.length === 1);
	});

	it('queries again after the smallest TTL, at most once per second', async () => {
		twoTargets();
		server.zone.set('n1.mesh.test', [{ type: 'A', address: '10.0.0.1', ttl: 0 }]);
		server.zone.set('n2.mesh.test', [{ type: 'A', address: '10.0.0.2', ttl: 300 }]);
		reading(discover(SERVICE, 30_000));
		const begun = performance.now();
		await until('it is asked again', () => asked(`SRV ${SERVICE}`) === 2, 20_000);
		expect(performance.now() - begun).toBeGreaterThan(700);
	});

	it('cancels a pending query when it is aborted', async () => {
		server.broken.set('SRV', 'silence');
		using targets = vi.spyOn(DnsQueries.prototype, 'targets');
		reading(discover(SERVICE));
		await until('a query is pending', () => targets.mock.settledResults.at(-1)?.type === 'incomplete');
		await stops.pop()?.();
		await expect(targets.mock.results.at(-1)?.value).rejects.toMatchObject({ code: 'ECANCELLED' });
	});

	it('rejects an invalid record name and a server that is not an IP address', () => {
		const create = (record: string, servers: string[]) => () =>
			createDnsDiscovery({ record, defaultPort: 7946, servers });
		expect(create('10.0.0.1', [])).toThrow(/record: "10.0.0.1" is not a valid DNS name/);
		expect(create('mesh.test:53', [])).toThrow(RangeError);
		expect(create('mesh.test', ['dns.test:53'])).toThrow(/server "dns.test:53": must be an IP address/);
		expect(create('mesh.test', ['[fd00::53]', '10.0.0.53', '10.0.0.53:5353'])).not.toThrow();
	});
});

describe('the advice for a failed SRV query', () => {
	async function advice(failure: 'truncated' | 'SERVFAIL'): Promise<string> {
		server.broken.set('SRV', failure);
		const discovery = discover(SERVICE);
		reading(discovery);
		return until('the query has failed', () => discovery.health.problem?.text);
	}

	it('names TCP port 53 if the answer is truncated and TCP is blocked', async () => {
		expect(await advice('truncated')).toMatch(/^no name server answered .*TCP port 53.*; check with: dig /);
	});

	it('does not name it if the server reports a failure', async () => {
		expect(await advice('SERVFAIL')).not.toContain('TCP');
	});
});

it('a target whose recheck fails keeps its turn in the rounds of a member', async () => {
	const targets = [1, 2, 3, 4].map((i) => ({ target: `pod-${i}.mesh.test`, host: `127.0.1.${i}`, port: 7946 }));
	server.zone.set(
		SERVICE,
		targets.map(({ target, port }) => ({ type: 'SRV', target, port })),
	);
	for (const { target, host } of targets) server.zone.set(target, [{ type: 'A', address: host }]);
	const resolved = () => server.questions.filter((each) => each.startsWith('A ')).map((each) => each.slice(2));
	const provider = discover(SERVICE);
	reading(provider, () => 2);
	await until('all targets are resolved', () => provider.health.addresses.length === targets.length);
	server.broken.set('SRV', 'SERVFAIL');
	await until('the rounds fail', () => provider.health.problem);
	const due = targets.filter(({ target }) => !resolved().slice(-2).includes(target));

	server.broken.set('A', 'SERVFAIL');
	await recheck(provider, due);
	server.questions.length = 0;
	server.broken.clear();
	await until('a round succeeds', () => !provider.health.problem);
	expect(resolved().slice(0, 2).sort()).toEqual(due.map(({ target }) => target));
});
