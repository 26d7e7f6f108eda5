// Nodes that are reached under another address than the one that they advertise.

import { expect, it } from 'vitest';
import { partsOf } from '../api/areas/registry-user.ts';
import { at, start } from '../support/mesh.ts';
import { freePort } from '../support/ports.ts';
import { until } from '../support/until.ts';

/** Only Linux has these loopback addresses by default. */
const onLinux = it.runIf(process.platform === 'linux');

onLinux('a new node does not wait for a seed that has answered under another address', async () => {
	const seed = await start('a', { bindHost: '0.0.0.0', advertise: '127.0.0.2' });
	const mesh = await start('b', { seeds: [`127.0.0.1:${seed.address.port}`] });
	await mesh.ready({ members: 2 });
	expect(partsOf(mesh).machine.search.awaitedPeers).toEqual([]);
});

onLinux('a node is not displaced by a record whose address leads to itself', async () => {
	const peer = await start('peer', { suspicionTimeoutMs: 30_000, deadOnRefusal: false });
	// Without extensions, a node checks every record that outranks its own.
	const options = { bindHost: '0.0.0.0', port: await freePort(), seeds: [at(peer)], extensions: false };
	const before = await start('store', { ...options, advertise: '127.0.0.2' });
	for (let load = 0; load < 100; load++) await before.setTags({ load: `${load}` });
	await until('the peer has the last tags', () => peer.member('store')?.tags.load === '99');
	await before.close();
	const mesh = await start('store', { ...options, advertise: '127.0.0.3' });
	await until('it has outbid its predecessor', () => mesh.self.incarnation > before.self.incarnation);
	expect(partsOf(mesh).readiness.isMember).toBe(true);
});
