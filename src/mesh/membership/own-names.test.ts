// Which address of a host name a node binds and advertises.

import { expect, it } from 'vitest';
import type { HostRoutes } from '../../net/index.ts';
import { runCluster } from '../../testing/index.ts';
import type { MeshOptions } from '../api/mesh.ts';
import { resolveOwnNames } from './own-names.ts';

const ADDRESSES: Record<string, string[]> = {
	dual: ['fd00::7', '10.0.0.7'],
	debian: ['127.0.1.1', 'fe80::1', '10.0.0.7'],
	replicas: ['10.0.0.1', '10.0.0.2'],
	six: ['fd00::7'],
	blocked: ['0.0.0.0'],
};
const routes: HostRoutes = {
	sourceOf: async () => undefined,
	interfaces: () => ({
		eth0: [{ address: '10.0.0.2', family: 'IPv4', internal: false, netmask: '', mac: '', cidr: null }],
	}),
};

async function resolve(name: string): Promise<string[]> {
	return ADDRESSES[name] ?? Promise.reject(Object.assign(new Error(name), { code: 'ENOTFOUND' }));
}

it.each<[MeshOptions, MeshOptions]>([
	[{ bindHost: 'dual' }, { bindHost: '10.0.0.7' }],
	[{ bindHost: 'dual', seeds: ['fd00::1'] }, { bindHost: 'fd00::7' }],
	[{ bindHost: 'dual', advertise: 'fd00::9' }, { bindHost: 'fd00::7' }],
	[{ bindHost: 'debian' }, { bindHost: '10.0.0.7' }],
	[{ bindHost: 'replicas' }, { bindHost: '10.0.0.2' }],
	[{ advertise: 'dual:8000' }, { advertise: '10.0.0.7:8000' }],
	[{ advertise: 'six:8000' }, { advertise: '[fd00::7]:8000' }],
	[{ advertise: 'dual', bindHost: 'six' }, { advertise: 'fd00::7' }],
	[{ advertise: 'dual', bindHost: '::' }, { advertise: 'fd00::7' }],
])('%j becomes %j', async (given, resolved) => {
	expect(await resolveOwnNames(given, { resolve, routes })).toMatchObject(resolved);
});

it.each<[MeshOptions, string]>([
	[{ bindHost: 'typo' }, 'bindHost: typo does not exist (ENOTFOUND); check with: getent ahosts typo'],
	[{ advertise: 'eth0' }, 'looks like a network interface; to choose a network, list its subnet in allowCidrs'],
	[{ bindHost: 'enp0s8' }, 'allowCidrs'],
	[{ advertise: 'blocked' }, 'advertise: blocked resolves only to the wildcard address 0.0.0.0'],
	[{ advertise: 'six', bindHost: '0.0.0.0' }, 'advertise: six has the addresses fd00::7, but the node is bound to'],
])('%j fails the start', async (given, message) => {
	const error = { code: 'MESH_START_FAILED', message: expect.stringContaining(message) };
	await expect(resolveOwnNames(given, { resolve, routes })).rejects.toMatchObject(error);
});

it.each<[MeshOptions & { ip: string }, string[]]>([
	[{ ip: '10.0.0.7', bindHost: 'a' }, []],
	[{ ip: '10.0.0.7', advertise: 'a' }, []],
	[{ ip: '127.0.0.1', advertise: 'localhost' }, []],
	[{ ip: '127.0.1.1', bindHost: 'a' }, ['MESH_ADVERTISES_LOOPBACK']],
	[{ ip: '127.0.1.1', advertise: 'a:7946' }, ['MESH_ADVERTISES_LOOPBACK']],
])('a node with %j advertises that address, and warns %j', async ({ ip, ...options }, expected) => {
	const warnings: string[] = [];
	await runCluster({ onWarning: ({ code }) => warnings.push(code) }, async (cluster) => {
		const mesh = await cluster.start({ ...options, ip, name: 'a' });
		expect(mesh.address).toEqual({ host: ip, port: 7946 });
		expect(mesh.options).toMatchObject(options);
	});
	expect(warnings).toEqual(expected);
});
