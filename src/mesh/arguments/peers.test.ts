// Recognising a node's own address among its seeds, and resolving the peers of a join.

import { expect, it } from 'vitest';
import { parsePeer } from '../../discovery/index.ts';
import { systemRoutes } from '../../net/index.ts';
import { isItself, resolvePeers } from './peers.ts';

it.each([
	['127.0.0.1:7946', '127.0.0.1:7946', true],
	['localhost:7946', '127.0.0.1:7946', true],
	['127.0.0.1:7946', '127.0.0.1:7947', false],
	['127.0.0.1:7946', '127.0.0.2:7946', false],
	['127.0.0.1:7946', '0.0.0.0:7946', true],
	['localhost', '0.0.0.0:7946', true],
	['192.0.2.1:7946', '0.0.0.0:7946', false],
	['203.0.113.7:30000', '0.0.0.0:7946', true],
	['mesh-0.example:7946', '0.0.0.0:7946', false],
])('the seed %s is the node bound to %s: %s', (seed, bound, itself) => {
	const [host, port] = bound.split(':') as [string, string];
	const advertised = { host: '203.0.113.7', port: 30_000 };
	expect(isItself(parsePeer(seed, 7946), { host, port: Number(port) }, advertised, systemRoutes)).toBe(itself);
});

it('a join names the provider dns for an SRV name, and repeats the error for any other', async () => {
	const error = Object.assign(new Error('not found'), { code: 'ENOTFOUND' });
	const { failed } = await resolvePeers(['_shop._tcp.example', 'typo'], 7946, () => Promise.reject(error));
	expect(failed.map(({ reason }) => reason)).toEqual([expect.stringContaining('provider dns'), 'not found']);
});

it('a join contacts no wildcard address, and fails for a name that has no other', async () => {
	const resolve = async (name: string) => (name === 'blocked' ? ['0.0.0.0'] : ['::', '10.0.0.2']);
	expect(await resolvePeers(['blocked', 'seed'], 7946, resolve)).toEqual({
		addresses: [{ host: '10.0.0.2', port: 7946 }],
		failed: [{ address: { host: 'blocked', port: 7946 }, ok: false, reason: expect.stringContaining('wildcard') }],
	});
});
