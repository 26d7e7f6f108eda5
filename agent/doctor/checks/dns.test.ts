// The advice of the check `dns` for static peers that have no address.

import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { createStaticDiscovery, noRecord } from '../../../src/discovery/index.ts';
import type { Finding } from '../../../src/serve/doctor/index.ts';
import { loadConfig } from '../../config/index.ts';
import { checkDns } from './dns.ts';

const RECORD = '_shop._tcp.service.consul';
const NOT_FOUND = Object.assign(new Error('not found'), { code: 'ENOTFOUND' });

async function examine(peers: readonly string[], error: Error): Promise<Finding> {
	const env = { LONGBOW_GOSSIP_STATIC_PEERS: peers.join() };
	const provider = createStaticDiscovery({ peers, defaultPort: 7946, resolve: () => Promise.reject(error) });
	const stop = new AbortController();
	void provider.watch(stop.signal)[Symbol.asyncIterator]().next();
	await setImmediate();
	stop.abort();
	const { config } = loadConfig({ env, hostName: 'a' });
	return checkDns({ config, env, discovery: [provider.health], noNetwork: undefined });
}

it.each([NOT_FOUND, noRecord()])('advises the provider dns for an SRV name after $code', async (error) => {
	const finding = await examine([`${RECORD}:7946`], error);
	expect(finding.text).toBe(`${RECORD} is an SRV name, which only the discovery provider dns resolves`);
	expect(finding.try).toContain(`LONGBOW_GOSSIP_DISCOVERY_PROVIDER=dns LONGBOW_GOSSIP_DNS_RECORD=${RECORD}`);
});

it('does not give that advice for another name of the same list', async () => {
	const finding = await examine(['typo', RECORD], NOT_FOUND);
	expect(finding.try).toContain('LONGBOW_GOSSIP_STATIC_PEERS=<correct name>');
});
