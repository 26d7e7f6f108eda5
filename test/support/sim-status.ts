// Provides a StatusSource for each simulated host.

import { hostStatus, type SimHost } from '../../src/sim/index.ts';
import type { NodeStatus, StatusSource } from '../../src/status/index.ts';
import type { Host, MachineWorld } from './world.ts';

/** Returns a lookup of each host's status source. Call it before the first host starts. */
export function followStatus(world: MachineWorld): (host: Host) => StatusSource {
	const statuses = new Map<SimHost, NodeStatus>();
	world.sim.observe({
		started(host) {
			statuses.set(host, hostStatus(world.sim, host));
		},
		event: (host, event) => statuses.get(host)?.note(event),
	});
	return (host) => statuses.get(host.sim)!.source;
}
