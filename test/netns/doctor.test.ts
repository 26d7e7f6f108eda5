// The doctor in network namespaces: its diagnoses of firewalls, MTU limits and partitions.

import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { BINARY } from '../support/cli.ts';
import { type CheckReport, checkOf, those } from '../support/doctor.ts';
import { runInTest } from '../support/run-in-test.ts';
import { until } from '../support/until.ts';
import { Agent } from './support/agent.ts';
import { Cluster } from './support/cluster.ts';
import { describeInNamespaces } from './support/describe.ts';
import { examine } from './support/doctor.ts';
import { NameServer } from './support/name-server.ts';
import { type Host, run } from './support/namespaces.ts';

/** Replaces the nftables rules of a host. */
async function firewall(
	{ namespace }: Host,
	{ input = [], output = [] }: { readonly input?: readonly string[]; readonly output?: readonly string[] },
): Promise<void> {
	const chain = (hook: string, rules: readonly string[]): string =>
		[`chain ${hook} {`, `type filter hook ${hook} priority 0`, ...rules, '}'].join('\n');
	const tables = ['table inet doctor', 'delete table inet doctor', 'table inet doctor {'];
	const lines = [...tables, chain('input', input), chain('output', output), '}', ''];
	await run('ip', ['netns', 'exec', namespace, 'nft', '-f', '-'], lines.join('\n'));
}

describeInNamespaces('the doctor on four hosts', () => {
	let cluster: Cluster;
	let hosts: readonly [Host, Host, Host, Host, Host];

	beforeAll(async () => {
		cluster = await Cluster.start({ hosts: 5, agents: 4, env: { LONGBOW_GOSSIP_SUSPICION_TIMEOUT: '1s' } });
		hosts = cluster.network.hosts as typeof hosts;
	});
	beforeEach(async () => {
		await Promise.all(cluster.network.hosts.map((host) => firewall(host, {})));
		await cluster.mend();
	});
	afterAll(() => cluster?.close());

	/** Repeats a check until it warns or fails. */
	function complaint(host: Host, id: string, ...args: string[]): Promise<CheckReport> {
		return until(`${id} complains`, async () => {
			const check = checkOf(await examine(host, '--only', id, ...args), id);
			return check.result === 'fail' || check.result === 'warn' ? check : undefined;
		});
	}

	it('finds no problem in a healthy cluster', async () => {
		const report = await until('nothing is wrong', async () => {
			const found = await examine(hosts[0]);
			// These two checks may warn on a loaded machine.
			const wrong = [...those(found, 'fail'), ...those(found, 'warn')].filter(
				(id) => id !== 'clock' && id !== 'timing',
			);
			return wrong.length === 0 ? found : undefined;
		});
		expect(checkOf(report, 'addr').text).toMatch(/^10\.77\.0\.1:7946, on eth0; confirmed by [123] members?$/);
		expect(checkOf(report, 'udp-out').text).toMatch(/^3 of 3 answer, p50 /);
	});

	it('follows the search domains in its advice on DNS', async () => {
		using server = await NameServer.start(cluster.network, 'web.shop.test');
		await server.publish([hosts[0]]);
		const adviceFor = async (record: string): Promise<string> => {
			const env = ['env', 'LONGBOW_GOSSIP_DISCOVERY_PROVIDER=dns', `LONGBOW_GOSSIP_DNS_RECORD=${record}`];
			const command = [...env, process.execPath, BINARY, 'doctor', '--offline', '--json', '--only', 'dns'];
			const doctor = runInTest('ip', server.commandOn(hosts[4], 'offline', command));
			await doctor.closed;
			return checkOf(JSON.parse(doctor.stdout), 'dns').try.join();
		};
		expect(await adviceFor('_gossip._udp.web')).toContain('LONGBOW_GOSSIP_DNS_RECORD=web.shop.test');
		expect(await adviceFor('wbe')).toContain('dig +search A wbe');
	});

	it('reports blocked incoming UDP', async () => {
		await firewall(hosts[0], { input: ['udp dport 7946 drop'] });
		const report = await examine(hosts[0], '--only', 'udp-out,udp-in');
		expect(checkOf(report, 'udp-out').result).toBe('pass');
		const check = checkOf(report, 'udp-in');
		expect(check.result).toBe('fail');
		expect(check.text).toMatch(/^0 of 3 members reach this node at 10\.77\.0\.1:7946; this node reaches 3 of 3$/);
		expect(check.why).toMatch(/^Packets pass only from this node to the others, not back\./);
		expect(check.try.join()).toContain('allow incoming UDP 7946 on this node');
	});

	it('reports the blocked port of a node that has lost all its members through it', async () => {
		await firewall(hosts[0], { input: ['udp dport 7946 drop', 'iifname eth0 meta l4proto tcp drop'] });
		await until('the others are dead', () => cluster.agents[0]?.those('dead').length === 3, 60_000);
		expect((await complaint(hosts[0], 'udp-in')).why).toContain('a firewall blocks incoming UDP 7946 on this node');
	});

	it('reports blocked UDP when TCP works', async () => {
		await firewall(hosts[1], { input: ['meta l4proto udp drop'], output: ['meta l4proto udp drop'] });
		const check = checkOf(await examine(hosts[1], '--only', 'udp-out'), 'udp-out');
		expect(check.result).toBe('fail');
		expect(check.text).toBe('0 of 3 members answer on UDP 7946; 3 of 3 answer on TCP');
		expect(check.why).toMatch(/^A firewall on this host .* EPERM/);
		expect(check.try.join()).toContain('allow UDP port 7946 between the members');
		await until('timing warns of the lost probes', async () => {
			const { result, text } = checkOf(await examine(hosts[1], '--only', 'timing'), 'timing');
			return result === 'warn' && /^\d+% of probes got no direct ack/.test(text);
		});
	});

	it('does not fail behind a stateless filter that lets gossip pass', async () => {
		await firewall(hosts[3], { input: ['udp dport != 7946 drop'] });
		const check = checkOf(await examine(hosts[3], '--only', 'udp-out', '--peer', 'a3'), 'udp-out');
		expect(check).toMatchObject({ result: 'warn', why: expect.stringContaining('stateless firewall') });
	});

	it('reports a one-way block to a member that others can reach', async () => {
		const [, b, c] = hosts;
		await cluster.switchboard.cut([b], [c]);
		const check = checkOf(await examine(b, '--only', 'udp-out', '--peer', 'a3'), 'udp-out');
		expect(check.text).toContain('0 of 1 member answers on UDP 7946');
		expect((await complaint(b, 'udp-out')).why).toMatch(/2 of 2 other members can reach it/);
	});

	it('reports blocked TCP when UDP works', async () => {
		await firewall(hosts[0], { input: ['tcp dport 7946 drop', 'tcp sport 7946 drop'] });
		const check = checkOf(await examine(hosts[0], '--only', 'tcp'), 'tcp');
		expect(check).toMatchObject({ result: 'warn', text: '0 of 3 peers answer on TCP 7946; UDP works' });
		expect(check.why).toContain('Serf and memberlist members need it');
		expect(check.why).toContain('a crash is detected only after the suspicion timeout');
	});

	it('reports that packets over 1,300 bytes are dropped', async () => {
		await firewall(hosts[0], { output: ['udp dport 7946 meta length > 1300 drop'] });
		const check = checkOf(await examine(hosts[0], '--only', 'mtu'), 'mtu');
		expect(check.result).toBe('warn');
		expect(check.text).toMatch(/^packets of 1200 bytes arrive, but packets of 1400 bytes do not \(to /);
		expect(check.try[0]).toBe('LONGBOW_GOSSIP_PACKET_BYTES=1200 on every member, as a quick fix');
	});

	it('reports a split when the status API of the other side is reachable', async () => {
		const [a, b, c, d] = hosts;
		const without = (...others: Host[]): { readonly input: readonly string[] } => {
			const sources = `ip saddr { ${others.map(({ address }) => address).join(', ')} } meta l4proto { tcp, udp }`;
			return { input: [`${sources} th dport 7946 drop`, `${sources} th sport 7946 drop`] };
		};
		await Promise.all([a, b].map((host) => firewall(host, without(c, d))));
		await Promise.all([c, d].map((host) => firewall(host, without(a, b))));
		await until('both sides are apart', async () => `${cluster.agents[0]?.those('alive')}` === 'a2', 60_000);
		await until('on the other side too', async () => `${cluster.agents[3]?.those('alive')}` === 'a3', 60_000);
		const check = await until('the doctor sees two sides', async () => {
			const found = checkOf(await examine(a, '--only', 'views'), 'views');
			return found.text === '2 views: a1, a2 see 2; a3, a4 see 2 members' ? found : undefined;
		});
		expect(check.result).toBe('fail');
		expect(check.why).toMatch(/a partition/i);
		expect(check.try[0]).toMatch(/^longbow-mesh doctor --peer a[34]$/);
		await Promise.all(hosts.map((host) => firewall(host, {})));
		await cluster.isWhole(60_000);
		await until('all agree again', async () => {
			const { text } = checkOf(await examine(a, '--only', 'views'), 'views');
			return text === 'asked 3 other members: same view as this node, one ring';
		});
	});

	it('warns about a complete partition', async () => {
		const [a, b, c, d] = hosts;
		await cluster.switchboard.part([a, b], [c, d]);
		await until('the other side is dead', async () => `${cluster.agents[0]?.those('dead')}` === 'a3,a4', 60_000);
		const report = await examine(a, '--only', 'udp-out,views');
		const views = checkOf(report, 'views');
		expect(views.result).toBe('warn');
		expect(views.text).toMatch(/^2 members were declared dead within [\d.]+m?s, [\d.]+m?s ago: (a3, a4|a4, a3)$/);
		expect(views.why).toContain('or the network is partitioned');
		expect(checkOf(report, 'udp-out').why).toMatch(
			/ was declared dead [\d.]+m?s ago\. It answers neither on UDP nor on TCP/,
		);
	});

	it('reports a manually joined node that advertises loopback', async () => {
		const { namespace } = hosts[4];
		const env = { LONGBOW_GOSSIP_ADVERTISE_ADDR: '127.0.0.1' };
		const stray = await Agent.start(hosts[4], { name: 'a5', env });
		await run('ip', ['netns', 'exec', namespace, process.execPath, BINARY, 'join', `${hosts[0].address}:7946`]);
		const check = checkOf(await examine(hosts[4], '--only', 'addr'), 'addr');
		await stray.kill();
		expect(check.result).toBe('fail');
		expect(check.text).toBe('this node advertises 127.0.0.1:7946, which no other host can reach');
	});
});
