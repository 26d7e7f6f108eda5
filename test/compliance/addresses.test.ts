// Bind and advertised addresses on real sockets.

import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { expect, it } from 'vitest';
import { agree, at, start } from '../support/mesh.ts';

it('binds only the configured address', async () => {
	const mesh = await start('a', { bindHost: '127.0.0.2', streams: false });
	expect(mesh.address.host).toBe('127.0.0.2');
	// The same port is free on every other address of this host.
	const other = createSocket('udp4');
	other.bind({ address: '127.0.0.1', port: mesh.address.port, exclusive: true });
	await once(other, 'listening');
	await new Promise<void>((resolve) => other.close(resolve));
});

it('advertises the configured address, or a reachable one when bound to a wildcard', async () => {
	const wild = await start('wild', { bindHost: '0.0.0.0' });
	expect(wild.address.host).not.toBe('0.0.0.0');
	expect(wild.self.address).toEqual(wild.address);
	const explicit = await start('explicit', { bindHost: '0.0.0.0', advertise: '127.0.0.1', seeds: [at(wild)] });
	expect(explicit.address.host).toBe('127.0.0.1');
	expect(explicit.address.port).toBeGreaterThan(0);
	await agree([wild, explicit], 'explicit wild');
	expect(wild.member('explicit')?.address).toEqual(explicit.address);
	const elsewhere = await start('elsewhere', { advertise: '192.0.2.7:1234' });
	expect(elsewhere.self.address).toEqual({ host: '192.0.2.7', port: 1_234 });
});
