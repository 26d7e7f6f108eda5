// Agents without keys on hosts that have public addresses.

import { expect, it, onTestFinished } from 'vitest';
import { BINARY } from '../support/cli.ts';
import { until } from '../support/until.ts';
import { Agent } from './support/agent.ts';
import { describeInNamespaces } from './support/describe.ts';
import { type Host, Network, run } from './support/namespaces.ts';

const WITHIN_MS = 10_000;

/** The first host has a private and a public address, the second only a public one. */
async function twoHosts(): Promise<readonly [Host, Host]> {
	const network = await Network.create({ hosts: 2 });
	onTestFinished(() => network.close());
	const [inside, outside] = network.hosts as [Host, Host];
	const batch = ({ namespace }: Host, ...lines: string[]) =>
		run('ip', ['-n', namespace, '-batch', '-'], lines.join('\n'));
	await batch(inside, 'address add 203.0.113.1/24 dev eth0');
	await batch(outside, 'address flush dev eth0', 'address add 203.0.113.2/24 dev eth0');
	return [inside, outside];
}

const command = ({ namespace }: Host, ...args: string[]): Promise<string> =>
	run('ip', ['netns', 'exec', namespace, process.execPath, BINARY, ...args]);

describeInNamespaces('an agent without keys or an allow list', () => {
	it('ignores a public address, names it in its log and its doctor, and accepts its own host', async () => {
		const [inside, outside] = await twoHosts();
		const seeds = ['203.0.113.1:7946'];
		const first = await Agent.start(inside, { name: 'first' });
		await Agent.start(outside, { name: 'stranger', seeds, env: { LONGBOW_GOSSIP_ALLOW_CIDRS: '0.0.0.0/0' } });
		await until('the address is logged', () => first.warnings.includes('MESH_ADDRESS_IGNORED'), WITHIN_MS);
		expect(await command(inside, 'doctor', '--only', 'label')).toContain(
			'from 203.0.113.2: public addresses cannot join',
		);

		const env = { LONGBOW_GOSSIP_PORT: '7947', LONGBOW_META_ADDR: ':3002', LONGBOW_METRICS_ADDR: ':9091' };
		await Agent.start(inside, { name: 'neighbour', seeds, env });
		await until('the neighbour has joined', () => first.those('alive').length > 0, WITHIN_MS);
		expect(first.those('alive')).toEqual(['neighbour']);
	});

	it('names both ways out if it has only a public address, and starts only if discovery may name one', async () => {
		const [, outside] = await twoHosts();
		await expect(command(outside, 'agent')).rejects.toThrow(
			/203\.0\.113\.2 could join.*LONGBOW_GOSSIP_KEYS_FILE.*LONGBOW_GOSSIP_ALLOW_CIDRS/s,
		);
		const env = {
			LONGBOW_GOSSIP_DISCOVERY_PROVIDER: 'dns',
			LONGBOW_GOSSIP_DNS_RECORD: 'mesh.test',
			LONGBOW_GOSSIP_DNS_SERVERS: '127.0.0.1:53',
		};
		await Agent.start(outside, { name: 'listed', env });
	});
});
