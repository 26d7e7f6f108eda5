// Without the optional Kubernetes client: it is loaded lazily, and the error names the install command.

import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

const root = fileURLToPath(new URL('../..', import.meta.url));
let directory = '';

beforeAll(async () => {
	directory = await mkdtemp(join(tmpdir(), 'longbow-no-client-'));
	await build({
		absWorkingDir: root,
		entryPoints: ['src/discovery/index.ts'],
		outfile: join(directory, 'discovery.mjs'),
		bundle: true,
		packages: 'external',
		format: 'esm',
		platform: 'node',
		target: 'node20.19',
	});
});

afterAll(() => rm(directory, { recursive: true, force: true }));

const PROGRAM = `
import { createKubernetesDiscovery } from './discovery.mjs';
const discovery = createKubernetesDiscovery({ labelSelector: 'a=b', defaultPort: 7946 });
const before = discovery.health.problem ?? null;
const reading = discovery.watch(AbortSignal.timeout(200))[Symbol.asyncIterator]().next();
const { done } = await reading;
console.log(JSON.stringify({ before, done, after: discovery.health.problem }));
`;

describe('without @kubernetes/client-node', () => {
	it('the provider does not throw, and reports the install command when started', async () => {
		await writeFile(join(directory, 'program.mjs'), PROGRAM);
		const { stdout } = await promisify(execFile)(process.execPath, ['program.mjs'], {
			cwd: directory,
			timeout: 20_000,
		});
		expect(JSON.parse(stdout)).toEqual({
			before: null,
			done: true,
			after: {
				code: 'failed',
				text: 'discovery with k8s needs the official Kubernetes client, which is not installed: npm install @kubernetes/client-node',
			},
		});
	});
});
