// Entry point `longbow-mesh/testing`: tests of a service on a simulated clock and network.

export {
	type LinkOptions,
	type NodeOptions,
	type NodeProcess,
	type RunOptions,
	runCluster,
	type TestCluster,
} from '../testing/index.ts';
