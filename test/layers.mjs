// Assigns test files to layers (vitest projects), and layers to the suites that the npm scripts run. The path decides:
//
//   x.test.ts         the layer of its directory
//   x.real.test.ts    `integration`: it opens sockets, starts processes or waits in real time
//   x.slow.test.ts    `slow`: it is deterministic, but expensive
//   x.mixed.test.ts   the layer of its directory and `slow`: test/support/slow.ts divides its cases between them

import { fileURLToPath } from 'node:url';
import { globSync } from 'tinyglobby';

const root = fileURLToPath(new URL('..', import.meta.url));

/** @param {string} pattern a glob, relative to the repository */
export const findFiles = (pattern) => globSync(pattern, { cwd: root, ignore: '**/node_modules/**' });

/** @param {string} directory */
const testsIn = (directory) => `${directory}/**/!(*.real|*.slow).test.ts`;
const ANYWHERE = '{src,agent,dashboard,test}/**';

/**
 * @typedef {object} Layer
 * @property {string} name
 * @property {'quick' | 'slow' | 'real' | 'soak'} suite `quick` (`npm test`) and `slow` are deterministic; the others use real time.
 * @property {string} include the glob of its files
 * @property {'agents' | 'peers'} [lane] Lanes run in parallel, so that CPU-bound layers overlap with those that mostly wait.
 * The layers without one form a third lane. Keep the three about equally long, and share no port or file between them.
 */

/** @type {readonly Layer[]} */
export const LAYERS = [
	{ name: 'unit', suite: 'quick', include: testsIn('{src,agent}') },
	{ name: 'dashboard', suite: 'quick', include: testsIn('dashboard') },
	{ name: 'property', suite: 'quick', include: testsIn('test/property') },
	{ name: 'golden', suite: 'quick', include: testsIn('test/golden') },
	{ name: 'scenarios', suite: 'quick', include: testsIn('test/scenarios') },
	{ name: 'simulation', suite: 'quick', include: testsIn('test/simulation') },
	{ name: 'mesh', suite: 'quick', include: testsIn('test/mesh') },
	{ name: 'api', suite: 'quick', include: testsIn('test/api') },
	{ name: 'slow', suite: 'slow', include: `${ANYWHERE}/*.{mixed,slow}.test.ts` },
	{ name: 'integration', suite: 'real', include: `${ANYWHERE}/*.real.test.ts`, lane: 'agents' },
	{ name: 'architecture', suite: 'real', include: testsIn('test/architecture') },
	{ name: 'compliance', suite: 'real', include: testsIn('test/compliance') },
	{ name: 'interop', suite: 'real', include: testsIn('test/interop'), lane: 'peers' },
	{ name: 'netns', suite: 'real', include: testsIn('test/netns'), lane: 'agents' },
	{ name: 'package', suite: 'real', include: testsIn('test/package') },
	{ name: 'manual', suite: 'real', include: testsIn('test/manual'), lane: 'peers' },
	{ name: 'service', suite: 'real', include: testsIn('test/service'), lane: 'peers' },
	{ name: 'released', suite: 'real', include: testsIn('test/released') },
	{ name: 'e2e', suite: 'real', include: testsIn('test/e2e'), lane: 'agents' },
	{ name: 'soak', suite: 'soak', include: testsIn('test/soak') },
];
