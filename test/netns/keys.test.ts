// Authorisation of `keys --all` across hosts: local agents need no admin token, remote ones do.

import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { BINARY, type CliResult, cli } from '../support/cli.ts';
import { Agent } from './support/agent.ts';
import { describeInNamespaces } from './support/describe.ts';
import { type Host, Network } from './support/namespaces.ts';

describeInNamespaces('keys --all', () => {
	let network: Network;
	let folder: string;
	const key = async (): Promise<string> => (await cli(['keygen'])).out.trim();
	const file = (name: string): string => join(folder, name);

	beforeAll(async () => {
		folder = await mkdtemp(join(tmpdir(), 'longbow-keys-'));
		await writeFile(file('token'), 'secret\n');
		await writeFile(file('new.key'), await key());
		network = await Network.create({ hosts: 2 });
		const [first, second] = network.hosts as [Host, Host];
		const env = { LONGBOW_GOSSIP_KEYS: await key(), LONGBOW_ADMIN_TOKEN_FILE: file('token') };
		const start = (host: Host, name: string, at: number): Promise<Agent> => {
			const ports = {
				LONGBOW_GOSSIP_PORT: String(7946 + at),
				LONGBOW_META_ADDR: `0.0.0.0:${3001 + at}`,
				LONGBOW_METRICS_ADDR: `0.0.0.0:${9090 + at}`,
			};
			return Agent.start(host, { name, seeds: [`${first.address}:7946`], env: { ...env, ...ports } });
		};
		await start(first, 'a', 0);
		await Promise.all([start(first, 'b', 10), start(first, 'c', 20), start(second, 'd', 0), start(second, 'e', 10)]);
		expect(await type('members --expect 5 --within 20s -q')).toMatchObject({ code: 0 });
	});
	afterAll(async () => {
		network?.close();
		await rm(folder, { recursive: true, force: true });
	});

	/** Runs a command on the first host. */
	async function type(line: string, env: NodeJS.ProcessEnv = {}): Promise<CliResult> {
		const command = ['netns', 'exec', network.hosts[0]!.namespace, process.execPath, BINARY, ...line.split(' ')];
		const options = { env: { PATH: process.env.PATH, ...env } };
		return promisify(execFile)('ip', command, options).then(
			({ stdout, stderr }) => ({ code: 0, out: stdout, err: stderr }),
			({ code, stdout, stderr }) => ({ code, out: stdout, err: stderr }),
		);
	}

	it('changes local agents without a token, and reports that remote ones need it', async () => {
		const { code, out, err } = await type(`keys install --key-file ${file('new.key')} --all`);
		expect([code, out]).toEqual([1, expect.stringMatching(/^notified 3 of 5 members in /)]);
		expect(err).toMatch(/^not changed on d \(.*admin token.*\)\nnot changed on e \(.*\)\n {2}try: start every agent/);
	});

	it('changes all agents with a token from --token-file or LONGBOW_ADMIN_TOKEN_FILE', async () => {
		const env = { LONGBOW_ADMIN_TOKEN_FILE: file('token') };
		const installed = await type(`keys install --key-file ${file('new.key')} --all --token-file ${file('token')}`);
		expect([installed.err, installed.out]).toEqual(['', expect.stringMatching(/^notified 5 of 5 members in /)]);
		const used = await type(`keys use --key-file ${file('new.key')} --all`, env);
		expect([used.err, used.out]).toEqual(['', expect.stringMatching(/^notified 5 of 5 members in /)]);
		const { keys } = JSON.parse((await type('keys list --all --json')).out);
		const removed = await type(`keys remove ${keys[1].key} --all`, env);
		expect([removed.err, removed.out]).toEqual(['', expect.stringMatching(/^notified 5 of 5 members in /)]);
		expect(JSON.parse((await type('keys list --all --json')).out).keys).toHaveLength(1);
	});
});
