// The status API has 16 places for streams. Clients that vanish without closing their connections must not keep them,
// and no client may be deaf after an outage.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { staysFor } from '../interop/support/quiet.ts';
import { BINARY } from '../support/cli.ts';
import { runInTest } from '../support/run-in-test.ts';
import { until } from '../support/until.ts';
import { Agent } from './support/agent.ts';
import { describeInNamespaces } from './support/describe.ts';
import { type Host, Network, run } from './support/namespaces.ts';

const PROGRAM = fileURLToPath(new URL('./support/listeners-program.mjs', import.meta.url));
/** Longer than TCP keep-alive would need to drop a connection. */
const OUTAGE_MS = 30_000;
/** Longer than the agent leaves a connection silent. */
const FIREWALL_TIMEOUT_S = 65;
const TOKEN = 'the-admin-token-of-this-test';

/** The variables of an agent on this host, and of its clients. */
async function variables(scheme: string, { address }: Host): Promise<NodeJS.ProcessEnv> {
	const directory = mkdtempSync(join(tmpdir(), 'longbow-listeners-'));
	onTestFinished(() => rmSync(directory, { recursive: true }));
	const [token, cert, key] = [join(directory, 'token'), join(directory, 'cert.pem'), join(directory, 'key.pem')];
	writeFileSync(token, TOKEN);
	const plain = { PATH: process.env.PATH, LONGBOW_ADMIN_TOKEN_FILE: token };
	if (scheme === 'http') return plain;
	const request = `req -x509 -newkey rsa:2048 -nodes -subj /CN=agent -addext subjectAltName=IP:${address}`;
	await run('openssl', [...request.split(' '), '-keyout', key, '-out', cert]);
	return { ...plain, LONGBOW_META_TLS_CERT: cert, LONGBOW_META_TLS_KEY: key, NODE_EXTRA_CA_CERTS: cert };
}

/** Lets the host forget idle connections, and drop their later packets, as a NAT does. */
async function addFirewall({ namespace }: Host): Promise<void> {
	const rules =
		'table inet firewall {\n chain in {\n type filter hook input priority 0\n ct state invalid drop\n }\n}\n';
	await run('ip', ['netns', 'exec', namespace, 'nft', '-f', '-'], rules);
	const settings = [`timeout_established=${FIREWALL_TIMEOUT_S}`, 'loose=0'];
	const names = settings.map((setting) => `net.netfilter.nf_conntrack_tcp_${setting}`);
	await run('ip', ['netns', 'exec', namespace, 'sysctl', '-w', ...names]);
}

async function startAgent(scheme: string) {
	const network = await Network.create({ hosts: 3 });
	onTestFinished(() => network.close());
	const [server, lost, healthy] = network.hosts as [Host, Host, Host];
	const env = await variables(scheme, server);
	await Agent.start(server, { name: 'a', env });
	const runOn = ({ namespace }: Host, ...args: string[]) =>
		runInTest('ip', ['netns', 'exec', namespace, process.execPath, ...args], { env });
	return {
		network,
		lost,
		healthy,
		publish: () => runOn(server, BINARY, 'event', 'quiet', 'news'),
		connections: () => run('ip', ['netns', 'exec', server.namespace, 'ss', '-Hto', 'state', 'established']),
		async listen(host: Host, count: number) {
			const running = runOn(host, PROGRAM, `${scheme}://${server.address}:3001`, `${count}`, TOKEN);
			const line = await running.until('the agent has answered', () => /^\d+\n/.exec(running.stdout)?.[0]);
			return { running, accepted: Number(line) };
		},
	};
}

describeInNamespaces('listeners of a quiet topic', () => {
	it.each(['http', 'https'])(
		'lose their places when their host is lost, and learn of that when it returns, over %s',
		async (scheme) => {
			const { network, lost, healthy, listen, connections } = await startAgent(scheme);
			const [staying, vanishing] = [await listen(healthy, 4), await listen(lost, 16)];
			expect([staying.accepted, vanishing.accepted]).toEqual([4, 12]);
			await until('the agent has no unacknowledged data', async () => !(await connections()).includes('timer:(on'));
			await network.setLink(lost, 'down');

			let accepted = 0;
			await expect
				.poll(async () => (accepted += (await listen(healthy, 16)).accepted), { timeout: 90_000, interval: 3_000 })
				.toBe(12);
			await network.setLink(lost, 'up');
			const ends = () => vanishing.running.lines.filter((line) => line === 'status 14');
			await vanishing.running.until('each listener has got UNAVAILABLE', () => ends().length === 12, 40_000);
			expect(staying.running.lines).toEqual(['4']);
		},
		150_000,
	);

	it('get the next event after an outage of their network, also if a stream is rejected meanwhile', async () => {
		const { network, lost, healthy, listen, publish, connections } = await startAgent('http');
		const { running, accepted } = await listen(lost, 16);
		await until('the agent has no unacknowledged data', async () => !(await connections()).includes('timer:(on'));

		await network.setLink(lost, 'down');
		expect([accepted, (await listen(healthy, 1)).accepted]).toEqual([16, 0]);
		await expect.poll(async () => (await connections()).trim().split('\n')).toHaveLength(16);
		await staysFor(OUTAGE_MS, async () => expect((await connections()).trim().split('\n')).toHaveLength(16));
		await network.setLink(lost, 'up');
		publish();
		await running.until(
			'each listener has the event',
			() => running.lines.filter((line) => line === 'event').length === 16,
		);
	}, 150_000);

	it('get the next event behind a firewall that forgets idle connections, and after an outage of a minute', async () => {
		const { network, lost, healthy, listen, publish, connections } = await startAgent('http');
		await addFirewall(healthy);
		const listeners = [await listen(healthy, 1), await listen(lost, 1)];
		await until('the agent has no unacknowledged data', async () => !(await connections()).includes('timer:(on'));

		await network.setLink(lost, 'down');
		await staysFor(1_000 * (FIREWALL_TIMEOUT_S + 3), async () =>
			expect((await connections()).trim().split('\n')).toHaveLength(2),
		);
		await network.setLink(lost, 'up');
		publish();
		for (const { running } of listeners)
			await running.until('the listener has the event', () => running.lines.includes('event'));
	}, 150_000);
});
