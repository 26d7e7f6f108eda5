// The doctor of a member whose DNS provider still lists the addresses from before a rollout.

import { expect, it, onTestFinished } from 'vitest';
import { startNameServer } from '../../../test/support/name-server.ts';
import { until } from '../../../test/support/until.ts';
import { formatAddress } from '../../base/index.ts';
import { createDnsDiscovery } from '../../discovery/index.ts';
import { createMesh } from '../../mesh/index.ts';
import { asOption } from '../../status/index.ts';
import { Doctor } from './doctor.ts';

const RECORD = '_gossip._udp.mesh.test';
/** More than a recheck resolves at once. */
const NAMES = Array.from({ length: 20 }, (_, i) => `pod-${i}.mesh.test`);

/** All names have moved to the address of a member. The provider has stopped its rounds, so it has not seen that. */
async function afterRollout() {
	const server = await startNameServer();
	onTestFinished(() => server.close());
	const peer = await createMesh({ name: 'peer', bindHost: '127.0.0.1', port: 0 });
	onTestFinished(() => peer.close());
	const { host, port } = peer.address;
	const point = (name: string, address: string) => server.zone.set(name, [{ type: 'A', address }]);
	server.zone.set(
		RECORD,
		NAMES.map((target) => ({ type: 'SRV', target, port })),
	);
	for (const [i, name] of NAMES.entries()) point(name, `127.0.1.${i + 1}`);

	const provider = createDnsDiscovery({ record: RECORD, defaultPort: port, servers: [server.address], refreshMs: 40 });
	const seeds = [formatAddress(peer.address)];
	const mesh = await createMesh({ name: 'self', bindHost: host, port: 0, seeds, discovery: [provider] });
	onTestFinished(() => mesh.close());
	await mesh.ready({ members: 2 });
	await until('all names are resolved', () => provider.health.addresses.length === NAMES.length);
	server.broken.set('SRV', 'SERVFAIL');
	await until('the rounds fail', () => provider.health.problem);
	for (const name of NAMES) point(name, host);

	const doctor = new Doctor({ mesh, formatSetting: asOption, noNetwork: undefined });
	const udpOut = async () => JSON.stringify((await doctor.examine({ only: ['udp-out'] })).checks);
	return { server, point, udpOut };
}

it('pings no former address, and resolves no name again that leads to a member', async () => {
	const { server, udpOut } = await afterRollout();
	expect(await udpOut()).toContain('1 of 1 answers');
	server.questions.length = 0;
	await udpOut();
	expect(server.questions.filter((question) => question !== `SRV ${RECORD}`)).toEqual([]);
});

it('reports a pod that does not answer at its new address', async () => {
	const { point, udpOut } = await afterRollout();
	point(NAMES[7]!, '127.0.2.8');
	expect(await udpOut()).toMatch(/1 of 2 peers answer on UDP \d+; no answer from 127\.0\.2\.8:/);
});

it('gives up on a silent name server, and pings the known addresses', async () => {
	const { server, udpOut } = await afterRollout();
	server.broken.set('A', 'silence');
	server.questions.length = 0;
	expect(await udpOut()).toContain('no answer from 127.0.1.');
	expect(new Set(server.questions.filter((question) => question.startsWith('A '))).size).toBe(16);
});
