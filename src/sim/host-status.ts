// The status read model of a simulated host.

import { NodeStatus } from '../status/index.ts';
import type { Cluster } from './cluster.ts';
import type { SimHost } from './host.ts';

/** Creates the status model of a host. Call it before the host's first input, and pass each event to its `note`. */
export function hostStatus(cluster: Cluster, host: SimHost): NodeStatus {
	const epochMs = cluster.wallMs - cluster.now;
	return new NodeStatus({
		machine: host.machine,
		now: () => host.clock(cluster.now),
		wallMs: (instant) => epochMs + host.timeOf(instant),
	});
}
