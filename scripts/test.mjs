// Runs a suite of test/layers.mjs. The last line of output is `N passed, N failed`.
//   npm test -- [file…] [options of vitest]     the same for `npm run test:slow` and `npm run test:real`
//
//   file                  any part of the path of a test file or directory
//   --layer=<name>        runs only this layer of `test:real`; can be repeated
//   -t <pattern>          runs the tests whose title matches
//   -u                    rewrites the golden files
//   --reporter=verbose    lists every test
//
// LONGBOW_TEST_SEED selects the seed of the properties (default: 1). `npx vitest --help` lists all options.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseCLI } from 'vitest/node';
import { findFiles } from '../test/layers.mjs';
import { exitOnHelp } from './help.mjs';
import { withSlashes } from './paths.mjs';
import { failedTests, passedOnRetry, retryErrors, runErrors, tally, total } from './test-report.mjs';
import { onlyNamed, selectLayers } from './test-selection.mjs';

const SUITES = ['quick', 'slow', 'real'];
const root = join(dirname(fileURLToPath(import.meta.url)), '..');
const reports = join(root, 'node_modules/.cache/test-reports');
const [suite, ...givenArgs] = process.argv.slice(2);
const LAYER_FLAG = '--layer=';
const layerNames = givenArgs.filter((arg) => arg.startsWith(LAYER_FLAG)).map((arg) => arg.slice(LAYER_FLAG.length));
const vitestArgs = givenArgs.filter((arg) => !arg.startsWith(LAYER_FLAG));

/** Returns the layers to run, and whether the arguments select only some of their tests. */
function parseArguments() {
	try {
		if (!SUITES.includes(suite)) throw new RangeError(`unknown test suite "${suite}": use quick, slow or real`);
		const { filter, options } = parseCLI(['vitest', 'run', ...vitestArgs]);
		if (options.project) throw new RangeError(`--project: use npx vitest run --project ${options.project}`);
		const isFiltered = [filter[0], options.testNamePattern, options.changed, options.shard, options.exclude].some(
			Boolean,
		);
		return { layers: onlyNamed(selectLayers(suite, filter), layerNames), isFiltered };
	} catch (error) {
		console.error(`error: ${error.message}`);
		process.exit(2);
	}
}

/** The real-time suite takes long, and says what it cannot check, so it prints each file. */
function argumentsFor(layers) {
	if (layers[0].suite === 'real') {
		return [...layers.map(({ name }) => `--project=${name}`), '--no-file-parallelism', '--reporter=default'];
	}
	return [`--mode=${layers[0].suite}`, '--reporter=minimal', '--reporter=./scripts/test-progress.mjs'];
}

/** Runs the layers in one vitest process. Returns its exit code, the results by file, and their counts by layer. */
async function run(layers) {
	const report = join(reports, `${layers[0].name}.json`);
	rmSync(report, { force: true });
	const vitest = join(root, 'node_modules/vitest/vitest.mjs');
	const args = ['run', ...argumentsFor(layers), '--reporter=json', `--outputFile.json=${report}`, ...vitestArgs];
	const [status] = await once(spawn(process.execPath, [vitest, ...args], { cwd: root, stdio: 'inherit' }), 'exit');
	const results = existsSync(report) ? JSON.parse(readFileSync(report, 'utf8')).testResults : [];
	const files = results.map((file) => ({ ...file, name: withSlashes(relative(root, file.name)) }));
	const counts = layers.map(({ name, include }) => tally({ name, files: findFiles(include) }, files));
	return { status, files, counts };
}

exitOnHelp(import.meta.url);
const { layers, isFiltered } = parseArguments();
// `npm run test:real` has built the package, unless its caller has opted out.
if (suite !== 'real' && layers.some((layer) => layer.suite === 'real')) await import('./prepare.mjs');
mkdirSync(reports, { recursive: true });
// For what the test files of this run share.
const runDirectory = mkdtempSync(join(tmpdir(), 'longbow-test-run-'));
process.env.LONGBOW_TEST_RUN_DIR = runDirectory;
process.on('exit', () => rmSync(runDirectory, { recursive: true, force: true }));

const laneOf = (layer) => layer.lane ?? layer.suite;
const lanes = [...new Set(layers.map(laneOf))];
const runs = await Promise.all(lanes.map((lane) => run(layers.filter((layer) => laneOf(layer) === lane))));
const { status } = runs.find((each) => each.status !== 0) ?? runs[0];
const counts = runs.flatMap((each) => each.counts);
const files = runs.flatMap((each) => each.files);
const retried = passedOnRetry(files);
const all = total(counts);
// A filter may leave a layer without tests, but one that selects nothing is a mistake.
const errors = isFiltered ? runErrors([all], status, true) : runErrors(counts, status, Boolean(process.env.CI));
const wrong = [...errors, ...retryErrors(retried)];

console.log('');
for (const { name, passed, failed, skipped } of counts) {
	console.log(`${name.padEnd(14)}${passed} passed, ${failed} failed, ${skipped} skipped`);
}
for (const test of retried) console.log(`passed on retry: ${test}`);
for (const failure of [...failedTests(files), ...wrong]) console.log(`failed: ${failure}`);
const failed = all.failed + wrong.length;
console.log(`\n${all.passed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
