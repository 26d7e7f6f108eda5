// Reading configuration files from disk.

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readConfigFile } from './file.ts';
import { loadConfig } from './load.ts';

let directory: string;
beforeAll(async () => {
	directory = await mkdtemp(join(tmpdir(), 'longbow-config-'));
});
afterAll(() => rm(directory, { recursive: true }));

async function loadText(name: string, text: string) {
	const path = join(directory, name);
	await writeFile(path, text);
	return loadConfig({ env: {}, hostName: 'h', file: await readConfigFile(path) });
}

describe('readConfigFile', () => {
	it('reads the unmodified values of the Helm chart', async () => {
		const { config, warnings } = await loadText(
			'values.yaml',
			`gossip:
  enabled: true
  port: 7946                    # UDP port for gossip
  protocolPeriod: "200ms"
  ackTimeout: "100ms"
  suspicionTimeout: "5s"
  discovery:
    provider: "static"
    namespace: ""
    labelSelector: "app.kubernetes.io/name=longbow"
    staticPeers: "host1:7946,host2:7946"
    dnsRecord: "_gossip._udp.longbow.default.svc.cluster.local"
`,
		);
		expect(warnings).toEqual([]);
		expect(config.gossip.discovery.staticPeers).toEqual(['host1:7946', 'host2:7946']);
		expect(config.gossip.discovery.dnsRecord).toBe('_gossip._udp.longbow.default.svc.cluster.local');
	});

	it('reads JSON', async () => {
		expect((await loadText('mesh.json', '{"gossip":{"port":7000}}')).config.gossip.port).toBe(7_000);
	});

	it('accepts a file with only comments, and warns about an empty file', async () => {
		const comments = await loadText('comments.yaml', '# nothing yet\n');
		expect([comments.config.gossip.port, comments.warnings]).toEqual([7_946, []]);
		const { warnings } = await loadText('empty.yaml', '\n');
		expect(warnings).toEqual([expect.stringMatching(/^--config ".*empty.yaml": is empty$/)]);
	});

	it('reports the path and the cause for an unreadable file', async () => {
		await expect(readConfigFile(join(directory, 'absent.yaml'))).rejects.toThrow(
			/^--config ".*absent.yaml": cannot be read as YAML or JSON \(ENOENT/,
		);
		await expect(loadText('broken.yaml', 'a: [1,')).rejects.toThrow(/broken.yaml": cannot be read as YAML or JSON \(/);
	});

	it('rejects a circular value', async () => {
		await expect(loadText('loop.yaml', 'gossip: {ackTimeout: &a [*a]}')).rejects.toThrow(
			/loop.yaml": cannot be read as YAML or JSON \(gossip.ackTimeout contains itself\)/,
		);
	});
});
