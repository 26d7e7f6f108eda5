// The DNS query rate of an idle cluster, computed from the delays that discovery requests.

import { afterEach, expect, it, vi } from 'vitest';
import { startNameServer } from '../../test/support/name-server.ts';
import { seededRandom } from '../base/index.ts';
import { createDnsDiscovery } from './dns.ts';
import * as retry from './retry.ts';

const SERVICE = '_gossip._udp.mesh.test';
/** The number of targets that fit into a UDP response. */
const TARGETS = 50;
const ROUNDS = 50;

afterEach(() => {
	vi.restoreAllMocks();
});

it.each([
	[200, 30],
	[200, 1],
	[20, 1],
])(
	'%i members send fewer than 40 queries per second in total, at a TTL of %i s',
	async (members, ttl) => {
		const server = await startNameServer();
		const hosts = Array.from({ length: TARGETS }, (_, i) => `n${i}.mesh.test`);
		server.zone.set(
			SERVICE,
			hosts.map((target) => ({ type: 'SRV', target, port: 7946 })),
		);
		for (const [i, host] of hosts.entries()) server.zone.set(host, [{ type: 'A', address: `10.0.1.${i}`, ttl }]);
		const abort = new AbortController();
		let [rounds, waitedMs] = [0, 0];
		vi.spyOn(retry, 'pause').mockImplementation(async (ms) => {
			waitedMs += ms;
			if (++rounds === ROUNDS) abort.abort();
		});
		const random = seededRandom(1);
		const discovery = createDnsDiscovery({ record: SERVICE, defaultPort: 7946, servers: [server.address], random });
		for await (const _ of discovery.watch(abort.signal, undefined, () => members));
		await server.close();
		expect(rounds).toBe(ROUNDS);
		expect((1_000 * members * server.questions.length) / waitedMs).toBeLessThan(40);
	},
	10_000,
);

it.each(['app.mesh.test', SERVICE])(
	'a node that is alone queries %s again before its TTL has passed',
	async (record) => {
		const server = await startNameServer();
		server.zone.set(SERVICE, [{ type: 'SRV', target: 'app.mesh.test', port: 7946 }]);
		server.zone.set('app.mesh.test', [{ type: 'A', address: '10.0.1.1', ttl: 30 }]);
		const abort = new AbortController();
		const pauses: number[] = [];
		vi.spyOn(retry, 'pause').mockImplementation(async (ms) => {
			if (pauses.push(Math.round(ms / 1_000)) === 7) abort.abort();
		});
		const withoutJitter = { uint32: () => 2 ** 31 };
		const discovery = createDnsDiscovery({
			record,
			defaultPort: 7946,
			servers: [server.address],
			random: withoutJitter,
		});
		for await (const _ of discovery.watch(abort.signal, undefined, () => 1));
		await server.close();
		expect(pauses).toEqual([1, 2, 4, 8, 16, 30, 30]);
	},
);
