// Runs a suite of test/layers.mjs: `test.mjs <suite> [vitest arguments]`. The last line of output is `N passed, N failed`.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { LAYERS } from '../test/layers.mjs';
import { passedOnRetry, retryErrors, runErrors, tally } from './test-report.mjs';

const root = join(dirname(fileURLToPath(import.meta.url)), '..');
const [suite, ...vitestArgs] = process.argv.slice(2); // for example `npm test -- -t partition`
const layers = LAYERS.filter((layer) => layer.suite === suite);
if (layers.length === 0) throw new Error(`unknown test suite "${suite}": use quick, slow or real`);

const reports = join(root, 'node_modules/.cache/test-reports');
mkdirSync(reports, { recursive: true });

/** Runs the layers in one vitest process. Returns its exit code and the results by file. */
async function run(chosen) {
	const report = join(reports, `${chosen[0].name}.json`);
	rmSync(report, { force: true });
	const args = [
		join(root, 'node_modules/vitest/vitest.mjs'),
		'run',
		...chosen.flatMap(({ name }) => ['--project', name]),
		...(suite === 'real' ? ['--no-file-parallelism'] : []),
		'--reporter=default',
		'--reporter=json',
		`--outputFile.json=${report}`,
		...vitestArgs,
	];
	const [status] = await once(spawn(process.execPath, args, { cwd: root, stdio: 'inherit' }), 'exit');
	return { status, files: existsSync(report) ? JSON.parse(readFileSync(report, 'utf8')).testResults : [] };
}

const lanes = [...new Set(layers.map(({ lane }) => lane))];
const runs = await Promise.all(lanes.map((lane) => run(layers.filter((layer) => layer.lane === lane))));
const { status } = runs.find((each) => each.status !== 0) ?? runs[0];
const results = runs.flatMap((each) => each.files);
const files = results.map((file) => ({ ...file, name: relative(root, file.name).replaceAll('\\', '/') }));
const counts = layers.map((layer) => tally(layer, files));
const retried = passedOnRetry(files);
const wrong = [...runErrors(counts, status, Boolean(process.env.CI)), ...retryErrors(retried)];

console.log('');
for (const { name, passed, failed, skipped } of counts) {
	console.log(`${name.padEnd(14)}${passed} passed, ${failed} failed, ${skipped} skipped`);
}
for (const test of retried) console.log(`passed on retry: ${test}`);
for (const sentence of wrong) console.log(`failed: ${sentence}`);
const sum = (key) => counts.reduce((total, count) => total + count[key], 0);
const failed = sum('failed') + wrong.length;
console.log(`\n${sum('passed')} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
