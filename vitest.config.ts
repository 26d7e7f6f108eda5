// One vitest project for each layer in test/layers.mjs, or one for a whole suite with `--mode quick` or `--mode slow`.
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { withSlashes } from './scripts/paths.mjs';
import { LAYERS, type Layer } from './test/layers.mjs';

/** Long enough that a busy machine causes no timeout. */
const TIMEOUT_MS = { real: 120_000, simulated: 1_200_000 };

const alias = [
	// The example store imports it by name, and `npm test` needs no build.
	{ find: 'longbow-mesh/swim', replacement: fileURLToPath(new URL('src/exports/swim.ts', import.meta.url)) },
	// The library ignores fake timers. This alias lets our own tests fake them.
	{ find: /^.*\/timers\/index\.ts$/, replacement: fileURLToPath(new URL('test/support/timers.ts', import.meta.url)) },
];

/** `soak` looks for rare failures, which a retry would hide. `architecture` does not depend on timing. */
const NEVER_RETRIED = ['soak', 'architecture'];

const root = withSlashes(fileURLToPath(new URL('.', import.meta.url))).replaceAll(/[^\w/]/g, '\\$&');

/** Node.js itself loads these files, which saves CPU time: vitest turns each use of an imported name into a call. */
const LOADED_BY_NODE = [
	new RegExp(`^${root}(src|agent)/.*(?<!\\.test)\\.ts$`),
	new RegExp(`^${root}dist/`),
	/longbow-edited-/, // the bundles of mutants
];
const REGISTER_HOOKS = new URL('test/support/native/register.mjs', import.meta.url).href;
const NATIVE_LOADING = {
	execArgv: ['--enable-source-maps', '--import', REGISTER_HOOKS],
	server: { deps: { external: LOADED_BY_NODE } },
};
/** Watch mode and coverage see only the sources that Vite loads. */
const IS_PLAIN_RUN = process.argv.includes('run') && !process.argv.some((arg) => /^(-w|--watch|--coverage)/.test(arg));
const SETUP_FILES = ['test/support/native/stack-traces.ts', 'test/support/property-seed.ts'];

const COVERAGE = { include: ['{src,agent}/**/*.ts'], exclude: ['**/*.d.ts'], reportOnFailure: true };
const isMeasured = ({ name, suite }: Layer): boolean => suite === 'quick' || name === 'integration';

function project(name: string, suite: Layer['suite'], include: string[]) {
	const realTime = suite === 'real' || suite === 'soak';
	return {
		resolve: { alias },
		test: {
			name,
			include,
			env: { LONGBOW_TEST_SUITE: suite },
			setupFiles: [...SETUP_FILES, ...(realTime ? [] : ['test/support/no-sockets.ts'])],
			environment: 'node' as const,
			css: { include: [/tokens\.css/] }, // otherwise vitest reads style sheets as empty
			// Some integration tests replace exports with `vi.spyOn`, which the modules of Node.js do not allow.
			...(IS_PLAIN_RUN && name !== 'integration' && NATIVE_LOADING),
			testTimeout: realTime ? TIMEOUT_MS.real : TIMEOUT_MS.simulated,
			hookTimeout: realTime ? TIMEOUT_MS.real : TIMEOUT_MS.simulated,
			// scripts/test.mjs lists and limits the tests that needed a retry.
			...(realTime && !NEVER_RETRIED.includes(name) && { runner: 'test/support/retrying-runner.ts' }),
			// Small tests share a process, because loading the code takes longer than running them.
			isolate: realTime && name !== 'integration',
			maxWorkers: realTime ? 1 : availableParallelism(),
			// vitest rejects a run in which projects of one group have different numbers of workers.
			sequence: { groupOrder: realTime ? 1 : 0 },
		},
	};
}

/** The layers share their workers, so each module is loaded and optimized once. */
function wholeSuite(suite: 'quick' | 'slow') {
	const include = LAYERS.filter((layer) => layer.suite === suite).map((layer) => layer.include);
	return project(suite, suite, include);
}

export default defineConfig(({ mode }) => {
	if (mode === 'quick' || mode === 'slow') return wholeSuite(mode);
	const layers = mode === 'coverage' ? LAYERS.filter(isMeasured) : LAYERS;
	const projects = layers.map(({ name, suite, include }) => project(name, suite, [include]));
	return { test: { projects, coverage: COVERAGE } };
});
