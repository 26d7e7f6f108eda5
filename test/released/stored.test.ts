// The current build opens the journals, scenarios, configuration files and key files of a release.

import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { parseScript, runScript, Script } from '../../src/sim/index.ts';
import { repository } from '../package/installed.ts';
import { cli } from '../support/cli.ts';
import { startMixedMesh } from './agents.ts';
import { importEntryPoint } from './entry-points.ts';
import { lostFields } from './lost-fields.ts';
import { describeStoredFiles } from './release-build.ts';

/** A configuration file with a value of every kind. */
const FILE = `
nodeId: longbow-1
listenAddr: 127.0.0.1:3100
metaAddr: "[::1]:3101"
metricsAddr: 127.0.0.1:9190
adminTokenFile: /etc/longbow/token
log: json
journal: /var/lib/longbow/node.lbj
journalBytes: 1000000
gossip:
  enabled: true
  port: 7950
  bindAddr: 127.0.0.1
  advertiseAddr: 10.0.0.5:7946
  protocolPeriod: 1s
  ackTimeout: 500ms
  suspicionTimeout: auto
  indirectProbes: 2
  packetBytes: 1200
  streams: false
  compat: none
  tags: { zone: eu-1a, role: store }
  weight: 3
  label: prod
  keysFile: /etc/longbow/keys
  verifyIncoming: false
  verifyOutgoing: false
  allowCidrs: [10.0.0.0/8, "fd00::/8"]
  allowNames: longbow-*
  discovery:
    provider: static,dns
    staticPeers: [10.0.0.2:7946, longbow-0.longbow]
    dnsRecord: _gossip._udp.longbow.example
    dnsServers: 10.0.0.10
    namespace: longbow
    labelSelector: app=longbow
`;

interface Setting {
	readonly name: string;
	readonly env: string;
	readonly value: string;
	readonly origin: { readonly source: string };
}

/** The defaults that differ from those of a release. A value that the user has set still holds. */
const NEW_DEFAULTS: Readonly<Record<string, string>> = { 'gossip.udpSockets': '16' };

await describeStoredFiles((release) => {
	const { binary } = release;
	let directory: string;
	beforeAll(async () => {
		directory = await mkdtemp(join(tmpdir(), 'longbow-stored-'));
	});
	afterAll(() => rm(directory, { recursive: true, force: true }));

	/** The effective settings according to the release and to the current build. */
	async function bothRead(args: readonly string[], env: NodeJS.ProcessEnv = {}) {
		const line = ['agent', '--print-config', '--json', ...args];
		const answers = await Promise.all([cli(line, { env, binary }), cli(line, { env })]);
		for (const { code, err } of answers) expect([code, err]).toEqual([0, expect.any(String)]);
		return answers.map(({ out }) => JSON.parse(out).values as Setting[]) as [Setting[], Setting[]];
	}

	it('resolves a configuration file, environment variables and flags to the same settings', async () => {
		const file = join(directory, 'mesh.yaml');
		await writeFile(file, FILE);
		const [written, read] = await bothRead(['--config', file]);
		expectAll(written, read);

		const given = written.filter(({ value }) => value !== '');
		const [variables, readVariables] = await bothRead(
			[],
			Object.fromEntries(given.map((each) => [each.env, each.value])),
		);
		expect(variables.map(({ value }) => value)).toEqual(written.map(({ value }) => value));
		expectAll(variables, readVariables);

		const { out: help } = await cli(['agent', '--help'], { binary });
		const flags = new Map(
			[...help.matchAll(/^ {2}(--\S+).*?(?:\n {9,}.*?)?(LONGBOW_\w+)$/gm)].map(([, flag, env]) => [env, flag!]),
		);
		const line = given.flatMap(({ env, value }) => (flags.has(env) ? [`${flags.get(env)}=${value}`] : []));
		expect(line.length).toBeGreaterThan(30);
		const [flagged, readFlags] = await bothRead(line);
		expect(flagged.map(({ value }) => value)).toEqual(written.map(({ value }) => value));
		expectAll(flagged, readFlags);
	});

	it('reads a key file in Serf format, and replays an agent journal to the same member list', async () => {
		const mesh = await startMixedMesh(release, { keys: 'serf' });
		const journal = join(directory, 'node.lbj');
		try {
			await mesh.current.end('SIGTERM');
			await mesh.released.end('SIGTERM');
			await writeFile(journal, await readFile(mesh.journal));
		} finally {
			await mesh.end();
		}
		const line = ['replay', journal, '--json', '--why', 'current'];
		const [released, current] = await Promise.all([cli(line, { binary }), cli(line)]);
		expect([released.code, current.code], current.err).toEqual([0, 0]);
		const [promised, read] = [JSON.parse(released.out), JSON.parse(current.out)];
		expect(lostFields(promised, [read])).toEqual([]);
		expect(read.members).toMatchObject(promised.members);
		expect(read.members).toHaveLength(2);
	});

	it('passes every released scenario script', async () => {
		const sim = await importEntryPoint<{ parseScript: typeof parseScript; runScript: typeof runScript }>(
			repository,
			'/sim',
		);
		const scriptsOf = async (tree: string): Promise<Script[]> => {
			const scenarios = join(tree, 'test/scenarios');
			const files = (await readdir(scenarios)).filter((name) => name.endsWith('.txt'));
			return Promise.all(files.map(async (file) => sim.parseScript(await readFile(join(scenarios, file), 'utf8'))));
		};
		const scripts = await scriptsOf(release.directory);
		expect(scripts.length).toBeGreaterThan(20);
		// The layer `scenarios` runs the current scripts.
		const current = (await scriptsOf(repository)).map(commandsOf);
		for (const script of scripts) if (!current.includes(commandsOf(script))) sim.runScript(script);
	});

	it('runs a scenario saved by the released simulator', async () => {
		const saved = await cli(['sim', '--nodes', '5', '--for', '20s', '--seed', '4', '--crash', 'n3@5s', '--json'], {
			binary,
		});
		expect(saved.code).toBe(0);
		const file = join(directory, 'run.json');
		await writeFile(file, saved.out);
		const { code, out } = await cli(['sim', '--scenario', file, '--json']);
		expect(code).toBe(0);
		const [promised, run] = [JSON.parse(saved.out), JSON.parse(out)];
		expect(lostFields(promised, [run])).toEqual([]);
		expect(run).toMatchObject({ seed: 4, nodes: 5, durationMs: 20_000, drawn: promised.drawn });
	});
});

function commandsOf({ paragraphs }: Script): string {
	return paragraphs
		.flat()
		.flatMap(({ words }) => words)
		.join(' ');
}

/** Expects every released setting. Additional settings and fields are allowed. */
function expectAll(released: readonly Setting[], current: readonly Setting[]): void {
	for (const setting of released) {
		const value = (setting.origin.source === 'default' && NEW_DEFAULTS[setting.name]) || setting.value;
		expect(current.find(({ name }) => name === setting.name)).toMatchObject({ ...setting, value });
	}
}
