// testing: real nodes on the clock and network of the simulator.
export { runCluster } from './run-cluster.ts';
export type { LinkOptions, NodeOptions, NodeProcess, RunOptions, TestCluster } from './test-cluster.ts';
