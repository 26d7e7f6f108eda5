// Which hosts can read the status of an agent, on both ports.

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { BINARY } from '../support/cli.ts';
import { until } from '../support/until.ts';
import { Agent } from './support/agent.ts';
import { describeInNamespaces } from './support/describe.ts';
import { type Host, Network, run } from './support/namespaces.ts';

describeInNamespaces('the status of an agent', () => {
	let network: Network;
	let folder: string;
	let agent: Agent;
	let hosts: Record<'own' | 'member' | 'gateway' | 'listed' | 'stranger', Host>;
	const file = (name: string): string => join(folder, name);

	beforeAll(async () => {
		folder = await mkdtemp(join(tmpdir(), 'longbow-readers-'));
		await writeFile(file('token'), 'secret\n');
		const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=longbow'.split(' ');
		await run('openssl', [...request, '-keyout', file('key'), '-out', file('cert')]);
		network = await Network.create({ hosts: 5 });
		const [own, member, gateway, listed, stranger] = network.hosts as [Host, Host, Host, Host, Host];
		hosts = { own, member, gateway, listed, stranger };
		await run('ip', ['-n', own.namespace, 'route', 'add', 'default', 'via', gateway.address]);
		const key = { LONGBOW_GOSSIP_KEYS: Buffer.alloc(32, 7).toString('base64') };
		const access = { LONGBOW_STATUS_CIDRS: listed.address, LONGBOW_ADMIN_TOKEN_FILE: file('token') };
		const tls = {
			LONGBOW_META_TLS_CERT: file('cert'),
			LONGBOW_META_TLS_KEY: file('key'),
			LONGBOW_META_TLS_CLIENT_CA: file('cert'),
		};
		agent = await Agent.start(own, { name: 'a', env: { ...key, ...access } });
		await Agent.start(member, { name: 'b', seeds: [agent.gossip], env: { ...key, ...tls } });
		await until('b has joined', () => agent.those('alive').includes('b'));
	});
	afterAll(async () => {
		network?.close();
		await rm(folder, { recursive: true, force: true });
	});

	/** The names that the command `members` prints on a host, or its error. */
	function members({ namespace }: Host, addr: string, ...flags: string[]): Promise<string> {
		const command = [process.execPath, BINARY, 'members', '-o', 'name', '-q', '--addr', addr, ...flags];
		return run('ip', ['netns', 'exec', namespace, ...command]).catch((error: Error) => error.message);
	}
	const onBothPorts = (host: Host, ...flags: string[]): Promise<string[]> =>
		Promise.all([`${hosts.own.address}:3001`, `http://${agent.http}`].map((addr) => members(host, addr, ...flags)));

	it.each(['own', 'member', 'gateway', 'listed'] as const)('is open to the %s host', async (name) => {
		expect(await onBothPorts(hosts[name])).toEqual(['a\nb\n', 'a\nb\n']);
	});

	it('is open to the holder of the admin token', async () => {
		expect(await onBothPorts(hosts.stranger, '--token-file', file('token'))).toEqual(['a\nb\n', 'a\nb\n']);
	});

	it('is closed to another host, which the replies and one line of the log name with the cure', async () => {
		const denial = expect.stringMatching(/10\.77\.0\.5 may not read the status.*LONGBOW_STATUS_CIDRS/s);
		expect(await onBothPorts(hosts.stranger)).toEqual([denial, denial]);
		await until('the denial is logged', () => agent.denied.length > 0);
		expect(agent.denied).toEqual([denial]);
	});

	it('is open to the holder of a client certificate, but only on the port that asks for one', async () => {
		const { stranger, member } = hosts;
		const trust = ['--tls-ca', file('cert'), '--tls-server-name', 'longbow'];
		const answers = await Promise.all([
			members(stranger, `${member.address}:3001`, ...trust, '--tls-cert', file('cert'), '--tls-key', file('key')),
			members(stranger, `${member.address}:3001`, ...trust),
			members(stranger, `http://${member.address}:9090`),
		]);
		expect(answers).toEqual([
			'a\nb\n',
			expect.stringContaining('requires a client certificate'),
			expect.stringContaining('may not read the status'),
		]);
	});

	it('is open to private addresses, but not to public ones, if the cluster has no key', async () => {
		const { listed: host, stranger, gateway: outsider } = hosts;
		const open = await Agent.start(host, { name: 'c' });
		await run('ip', ['-n', outsider.namespace, 'address', 'add', '203.0.113.9/32', 'dev', 'eth0']);
		await run('ip', ['-n', outsider.namespace, 'route', 'add', host.address, 'dev', 'eth0', 'src', '203.0.113.9']);
		await run('ip', ['-n', host.namespace, 'route', 'add', '203.0.113.9', 'dev', 'eth0']);
		expect(await Promise.all([stranger, outsider].map((from) => members(from, `http://${open.http}`)))).toEqual([
			'c\n',
			expect.stringContaining('203.0.113.9 may not read the status'),
		]);
	});
});
