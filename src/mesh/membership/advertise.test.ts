// Selection and validation of the advertised address.

import { describe, expect, it } from 'vitest';
import { testScope } from '../../../test/support/scope.ts';
import type { Address } from '../../base/index.ts';
import type { HostRoutes } from '../../net/index.ts';
import type { MeshOptions } from '../index.ts';
import { advertisedAddress } from './advertise.ts';

const wildcard = { host: '0.0.0.0', port: 7946 };
const loopback = { host: '127.0.0.1', port: 7946 };
const external = { host: '10.0.0.5', port: 7946 };

const routes: HostRoutes = {
	sourceOf: async () => external.host,
	interfaces: () => ({
		eth0: [{ address: external.host, family: 'IPv4', netmask: '255.255.255.0', cidr: null, mac: '', internal: false }],
	}),
};

const advertised = (options: MeshOptions, bound: Address) => advertisedAddress(options, bound, testScope({ routes }));

describe('advertisedAddress', () => {
	it('uses the advertise option, with the bound port as the default port', async () => {
		expect(await advertised({ advertise: '203.0.113.9' }, wildcard)).toEqual({
			host: '203.0.113.9',
			port: 7946,
		});
		expect(await advertised({ advertise: '[fd00::1]:9' }, loopback)).toEqual({ host: 'fd00::1', port: 9 });
	});

	it('defaults to the bound address, and is never a wildcard', async () => {
		expect(await advertised({}, external)).toEqual(external);
		expect(await advertised({}, wildcard)).toEqual(external);
	});

	it('rejects loopback when a seed is on another host', async () => {
		const seeds = ['localhost:7946', '10.255.255.1'];
		const refusal = {
			code: 'MESH_NOT_REACHABLE',
			message: expect.stringContaining('is the address to advertise, but 10.255.255.1:7946 is on another host'),
		};
		await expect(advertised({ seeds }, loopback)).rejects.toMatchObject(refusal);
		await expect(advertised({ seeds, advertise: '127.0.0.1:1' }, wildcard)).rejects.toMatchObject(refusal);
		expect(await advertised({ seeds }, external)).toEqual(external);
	});

	it('accepts loopback when the seeds are local or unresolved names', async () => {
		for (const seed of ['127.0.0.1:7947', '[::1]:7947', 'localhost', 'some-name.example', external.host]) {
			expect(await advertised({ seeds: [seed] }, loopback), seed).toEqual(loopback);
		}
	});
});
