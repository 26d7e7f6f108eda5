// The status API has 16 places for streams. Clients that vanish without closing their connections must not keep them.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { runInTest } from '../support/run-in-test.ts';
import { until } from '../support/until.ts';
import { Agent } from './support/agent.ts';
import { describeInNamespaces } from './support/describe.ts';
import { type Host, Network, run } from './support/namespaces.ts';

const PROGRAM = fileURLToPath(new URL('./support/listeners-program.mjs', import.meta.url));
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

describeInNamespaces('listeners of a quiet topic', () => {
	it.each(['http', 'https'])(
		'lose their places when their host is lost, but not while they are suspended, over %s',
		async (scheme) => {
			const network = await Network.create({ hosts: 3 });
			onTestFinished(() => network.close());
			const [server, lost, healthy] = network.hosts as [Host, Host, Host];
			const env = await variables(scheme, server);
			await Agent.start(server, { name: 'a', env });
			async function listen({ namespace }: Host, count: number) {
				const program = [process.execPath, PROGRAM, `${scheme}://${server.address}:3001`, `${count}`, TOKEN];
				const running = runInTest('ip', ['netns', 'exec', namespace, ...program], { env });
				const line = await running.until('the agent has answered', () => /^\d+\n/.exec(running.stdout)?.[0]);
				return { running, accepted: Number(line) };
			}

			const suspended = await listen(healthy, 4);
			suspended.running.signal('SIGSTOP');
			expect([suspended.accepted, (await listen(lost, 16)).accepted]).toEqual([4, 12]);
			await until('the agent has no unacknowledged data', async () => {
				const sockets = await run('ip', ['netns', 'exec', server.namespace, 'ss', '-Hto', 'state', 'established']);
				return !sockets.includes('timer:(on');
			});
			await network.setLink(lost, 'down');

			let accepted = 0;
			await expect
				.poll(async () => (accepted += (await listen(healthy, 16)).accepted), { timeout: 90_000, interval: 3_000 })
				.toBe(12);
		},
		150_000,
	);
});
