// Assigns test files to layers (vitest projects), and layers to the suites that the npm scripts run. The path decides:
//
//   x.test.ts         the layer of its directory
//   x.real.test.ts    `integration`: it opens sockets, starts processes or waits in real time
//   x.slow.test.ts    `slow`: it is deterministic, but expensive
//   x.mixed.test.ts   the layer of its directory and `slow`: test/support/slow.ts divides its cases between them

import { readdirSync } from 'node:fs';

const root = new URL('..', import.meta.url);

/** @type {(directory: string) => string[]} */
const findTests = (directory) =>
	readdirSync(new URL(directory, root), { withFileTypes: true }).flatMap((entry) => {
		const path = `${directory}/${entry.name}`;
		if (entry.isDirectory() && entry.name !== 'node_modules') return findTests(path);
		return path.endsWith('.test.ts') ? [path] : [];
	});

export const TEST_FILES = ['src', 'agent', 'dashboard', 'test'].flatMap(findTests);

/** @param {'real' | 'slow' | 'mixed'} suffix */
const testsNamed = (suffix) => TEST_FILES.filter((file) => file.endsWith(`.${suffix}.test.ts`));

/** @param {string} directory */
const testsIn = (directory) =>
	TEST_FILES.filter((file) => file.startsWith(`${directory}/`) && !/\.(real|slow)\.test\.ts$/.test(file));

/**
 * @typedef {object} Layer
 * @property {string} name
 * @property {'quick' | 'slow' | 'real' | 'soak'} suite `quick` (`npm test`) and `slow` are deterministic; the others use real time.
 * @property {readonly string[]} files
 * @property {'agents' | 'peers'} [lane] Lanes run in parallel, so that CPU-bound layers overlap with those that mostly wait.
 * The layers without one form a third lane. Keep the three about equally long, and share no port or file between them.
 */

/** @type {readonly Layer[]} */
export const LAYERS = [
	{ name: 'unit', suite: 'quick', files: [...testsIn('src'), ...testsIn('agent')] },
	{ name: 'dashboard', suite: 'quick', files: testsIn('dashboard') },
	{ name: 'property', suite: 'quick', files: testsIn('test/property') },
	{ name: 'golden', suite: 'quick', files: testsIn('test/golden') },
	{ name: 'scenarios', suite: 'quick', files: testsIn('test/scenarios') },
	{ name: 'simulation', suite: 'quick', files: testsIn('test/simulation') },
	{ name: 'mesh', suite: 'quick', files: testsIn('test/mesh') },
	{ name: 'api', suite: 'quick', files: testsIn('test/api') },
	{ name: 'slow', suite: 'slow', files: [...testsNamed('mixed'), ...testsNamed('slow')] },
	{ name: 'integration', suite: 'real', files: testsNamed('real'), lane: 'agents' },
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
