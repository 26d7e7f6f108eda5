// Entry point `longbow-mesh/testing`: tests of a service on a simulated clock and network.

export {
	type LinkOptions,
	type NodeOptions,
	type NodeProcess,
	type RunOptions,
	runCluster,
	type TestCluster,
} from '../testing/index.ts';

// Results contain types of these entry points, which a user's compiler can name only if it has loaded them.
export type {} from './mesh.ts';
