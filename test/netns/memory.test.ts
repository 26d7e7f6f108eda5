// Eight agents rejoin from persisted state after a full outage, without their seed, before and after a key rotation.

import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { BINARY, cli } from '../support/cli.ts';
import { until } from '../support/until.ts';
import { Cluster, figure, fingerprintOf } from './support/cluster.ts';
import { describeInNamespaces } from './support/describe.ts';

const WHOLE_MS = 10_000;

describeInNamespaces('eight agents with state directories', () => {
	let cluster: Cluster;
	let folder: string;
	const file = (name: string): string => join(folder, name);

	beforeAll(async () => {
		folder = await mkdtemp(join(tmpdir(), 'longbow-memory-'));
		await writeFile(file('token'), 'secret\n');
		const env = {
			LONGBOW_GOSSIP_KEYS: (await cli(['keygen'])).out.trim(),
			LONGBOW_ADMIN_TOKEN_FILE: file('token'),
			// The test reads the status from the bridge, which is no member.
			LONGBOW_STATUS_CIDRS: '10.77.0.254',
		};
		cluster = await Cluster.start({ hosts: 9, agents: 8, env, states: folder });
	});
	afterAll(async () => {
		cluster?.close();
		await rm(folder, { recursive: true, force: true });
	});

	/** Kills all, and starts all but the seed again; a8 moves between its two hosts. */
	async function outage(a8: number): Promise<void> {
		const names = cluster.agents.map(({ name }) => name);
		const isStored = async (name: string): Promise<boolean> => {
			const text = await readFile(join(folder, name, 'state.json'), 'utf8').catch(() => undefined);
			if (text === undefined) return false;
			const { members } = JSON.parse(text);
			const stored = (members as { name: string }[]).map((member) => member.name);
			return names.every((other) => other === name || stored.includes(other));
		};
		const areStored = async () => (await Promise.all(names.map(isStored))).every(Boolean);
		await until('all have stored all', areStored);
		await cluster.kill(...cluster.agents);
		await Promise.all([1, 2, 3, 4, 5, 6].map((host) => cluster.startAgent(host)));
		const { readyAt } = await cluster.startAgent(a8, { name: 'a8' });
		await cluster.isWhole(WHOLE_MS);
		figure(
			`after an outage of all, seven agents without their seed are whole ${Date.now() - readyAt} ms after the last start`,
		);
		expect(await cluster.agree()).toBe(fingerprintOf(['a2', 'a3', 'a4', 'a5', 'a6', 'a7', 'a8']));
	}

	/** Runs `longbow-mesh keys … --all` on the second host. */
	async function keys(...args: readonly string[]): Promise<string> {
		const { namespace } = cluster.network.hosts[1]!;
		const command = ['netns', 'exec', namespace, process.execPath, BINARY, 'keys', ...args, '--all'];
		const env = { PATH: process.env.PATH, LONGBOW_ADMIN_TOKEN_FILE: file('token') };
		return (await promisify(execFile)('ip', command, { env })).stdout;
	}

	async function restart(host: number): Promise<void> {
		await cluster.kill(cluster.agents.find(({ name }) => name === `a${host + 1}`)!);
		await cluster.startAgent(host);
		await cluster.isWhole(WHOLE_MS);
	}

	it('find each other without the seed, one of them at a new address', async () => {
		await outage(8);
	});

	it('rejoin after a key rotation that was interrupted by restarts', async () => {
		await writeFile(file('new.key'), (await cli(['keygen'])).out);
		await keys('install', '--key-file', file('new.key'));
		await restart(2);
		await keys('use', '--key-file', file('new.key'));
		await restart(3);
		const listed: { keys: { key: string }[] } = JSON.parse(await keys('list', '--json'));
		await keys('remove', listed.keys[1]!.key);
		await outage(7);
		expect(JSON.parse(await keys('list', '--json'))).toMatchObject({
			members: 7,
			keys: [{ key: listed.keys[0]!.key }],
		});
	});
});
