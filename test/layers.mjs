// Assigns test files to layers (vitest projects), and layers to the suites that the npm scripts run.

import { readdirSync, readFileSync } from 'node:fs';

const root = new URL('..', import.meta.url);

/** Imports that open sockets, start processes or wait in real time. `isIP` of node:net does none of these. */
const REAL_TIME_IMPORT =
	/(?<!\{ isIP \}) from '(node:(net|tls|dgram|http2?|https|dns(\/promises)?|child_process|worker_threads)|.*\/support\/(until|running|run-in-test|cli|mesh|ports|agent-process|http-server|flight-server|name-server)\.ts)'/;

/** Tests that open sockets only through the code under test, which their imports do not show. */
const INDIRECTLY_REAL_TIME = ['src/net/routes.test.ts', 'test/golden/cli/asking.test.ts'];

/** @param {string} file path relative to the repository */
export function usesRealTime(file) {
	return INDIRECTLY_REAL_TIME.includes(file) || REAL_TIME_IMPORT.test(readFileSync(new URL(file, root), 'utf8'));
}

/** @param {string} file path relative to the repository */
function hasSlowCases(file) {
	const code = readFileSync(new URL(file, root), 'utf8');
	return code.includes('/support/slow.ts') || code.includes('testMutants(');
}

/** Expensive floods, searches and other simulations. Only `npm run test:slow` runs them. */
const SLOW_FILES = [
	'test/api/large-cluster.test.ts',
	'test/golden/openapi.test.ts',
	'test/interop/ordinary-day.test.ts',
	'test/manual/rooms-overload.test.ts',
	'test/manual/rooms-simulated.test.ts',
	'test/mesh/ageing.test.ts',
	'test/mesh/queue-memory.test.ts',
	'test/property/fuzz.test.ts',
	'test/property/journal.test.ts',
	'test/property/machine-bytes.test.ts',
	'test/property/ring.test.ts',
	'test/property/wire-packet.test.ts',
	'test/simulation/anti-entropy.test.ts',
	'test/simulation/attacks-members.test.ts',
	'test/simulation/attacks-streams.test.ts',
	'test/simulation/dissemination.test.ts',
	'test/simulation/drawn-runs.test.ts',
	'test/simulation/messages.test.ts',
	'test/simulation/refusals.test.ts',
	'test/simulation/regressions.test.ts',
	'test/simulation/rejecting-firewall.test.ts',
	'test/simulation/why-network.test.ts',
];

/**
 * The test files of a directory, without those of `SLOW_FILES`.
 * @param {string} directory path relative to the repository
 */
function testsIn(directory) {
	return readdirSync(new URL(directory, root), { recursive: true, encoding: 'utf8' })
		.map((path) => `${directory}/${path.replaceAll('\\', '/')}`)
		.filter((file) => file.endsWith('.test.ts') && !SLOW_FILES.includes(file));
}

const colocated = [...testsIn('src'), ...testsIn('agent')];
const golden = testsIn('test/golden');

/**
 * @typedef {object} Layer
 * @property {string} name
 * @property {'quick' | 'slow' | 'real' | 'soak'} suite `quick` (`npm test`) and `slow` are deterministic; the others use real time.
 * @property {readonly string[]} files
 * @property {'agents' | 'peers'} [lane] Lanes run in parallel, so that CPU-bound layers overlap with those that mostly wait.
 * The layers without one form a third lane. Keep the three about equally long, and share no port or file between them.
 */

/** @type {readonly Layer[]} */
const QUICK_LAYERS = [
	{ name: 'unit', suite: 'quick', files: colocated.filter((file) => !usesRealTime(file)) },
	{ name: 'dashboard', suite: 'quick', files: testsIn('dashboard') },
	{ name: 'property', suite: 'quick', files: testsIn('test/property') },
	{ name: 'golden', suite: 'quick', files: golden.filter((file) => !usesRealTime(file)) },
	{ name: 'scenarios', suite: 'quick', files: testsIn('test/scenarios') },
	{ name: 'simulation', suite: 'quick', files: testsIn('test/simulation') },
	{ name: 'mesh', suite: 'quick', files: testsIn('test/mesh') },
	{ name: 'api', suite: 'quick', files: testsIn('test/api') },
];

/** @type {readonly Layer[]} */
export const LAYERS = [
	...QUICK_LAYERS,
	{
		name: 'slow',
		suite: 'slow',
		files: [...QUICK_LAYERS.flatMap(({ files }) => files).filter(hasSlowCases), ...SLOW_FILES],
	},
	{ name: 'integration', suite: 'real', files: [...colocated, ...golden].filter(usesRealTime), lane: 'agents' },
	{ name: 'architecture', suite: 'real', files: testsIn('test/architecture') },
	{ name: 'compliance', suite: 'real', files: testsIn('test/compliance') },
	{ name: 'interop', suite: 'real', files: testsIn('test/interop'), lane: 'peers' },
	{ name: 'netns', suite: 'real', files: testsIn('test/netns'), lane: 'agents' },
	{ name: 'package', suite: 'real', files: testsIn('test/package') },
	{ name: 'manual', suite: 'real', files: testsIn('test/manual'), lane: 'peers' },
	{ name: 'service', suite: 'real', files: testsIn('test/service'), lane: 'peers' },
	{ name: 'released', suite: 'real', files: testsIn('test/released') },
	{ name: 'e2e', suite: 'real', files: testsIn('test/e2e'), lane: 'agents' },
	{ name: 'soak', suite: 'soak', files: testsIn('test/soak') },
];
