// `longbow-mesh/testing` from the packed tarball, in node:test, Vitest and Jest.

import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { sampleOf } from '../support/samples.ts';
import { hasPackages } from '../support/test-packages.ts';
import { type InstalledPackage, installPackage, repository } from './installed.ts';

const IMPORT = `import { writeFileSync } from 'node:fs'; import { runCluster } from 'longbow-mesh/testing';`;
const REQUIRE = `const { writeFileSync } = require('node:fs'); const { runCluster } = require('longbow-mesh/testing');`;
const SCENARIO = `
	const scenario = () => runCluster({ seed: 7, network: { loss: 0.1 } }, async (cluster) => {
		const options = { keys: [Buffer.alloc(32, 1)], stateDir: 'state' };
		for (const name of ['a', 'b', 'c'])
			await cluster.start({ name, ...options }, (mesh) => mesh.handle('echo', (message) => message.json()));
		await cluster.node('a').ready({ members: 3 });
		const replies = await cluster.node('a').query('echo', { id: 42 });
		cluster.vanish('b');
		await cluster.sleep(20_000);
		await (await cluster.restart('b')).ready({ members: 3 });
		writeFileSync(process.env.TRACE, [...replies.map(({ value }) => value.text()), ...cluster.trace].join('\\n'));
	});`;

let installed: InstalledPackage;
let expectedTrace: string;

/** Runs the scenario in a new process. */
function traceOf(file: string, code: string, ...runner: readonly string[]): string {
	const path = join(installed.project, file);
	writeFileSync(path, `${SCENARIO}\n${code}`);
	const env = { ...process.env, TRACE: `${path}.trace` };
	execFileSync(process.execPath, [...runner, file], { cwd: installed.project, env, stdio: 'pipe', timeout: 100_000 });
	return readFileSync(env.TRACE, 'utf8');
}

beforeAll(() => {
	installed = installPackage();
	expectedTrace = traceOf('plain.mjs', `${IMPORT} await scenario();`);
	expect(expectedTrace).toMatch(/^(\{"id":42\}\n){3}.*b suspect -> dead.*restart b/s);
});

afterAll(() => installed?.[Symbol.dispose]());

it('passes the sample in docs/guide/testing.md', () => {
	const sample = sampleOf('docs/guide/testing.md', 'node:test');
	expect(installed.run('sample.mjs', sample)).toMatch(/ pass 1\b/);
});

it('gives the same trace for the same seed in node:test with fake timers', () => {
	const code = `${IMPORT} import { mock, test } from 'node:test'; mock.timers.enable(); test('scenario', scenario);`;
	expect(traceOf('node.mjs', code, '--test')).toBe(expectedTrace);
});

it('gives the same trace for the same seed in Vitest with fake timers', () => {
	const code = `${IMPORT} vi.useFakeTimers(); test('scenario', scenario, 60_000);`;
	const vitest = join(repository, 'node_modules/vitest/vitest.mjs');
	expect(traceOf('vitest.test.mjs', code, vitest, 'run', '--globals')).toBe(expectedTrace);
});

it.runIf(hasPackages('longbow-mesh/testing in Jest', 'jest'))(
	'gives the same trace for the same seed in Jest with fake timers',
	() => {
		const code = `jest.useFakeTimers(); ${REQUIRE} test('scenario', scenario, 60_000);`;
		const jest = join(repository, 'test/tools/node_modules/jest/bin/jest.js');
		expect(traceOf('jest.test.cjs', code, jest, `--cacheDirectory=${join(installed.project, 'cache')}`)).toBe(
			expectedTrace,
		);
	},
);
