// Runs a short fault on state machines, some of which have little CPU time.

import { Cluster, type SimHost } from '../../../src/sim/index.ts';
import { type Outcome, Recovery } from './recovery.ts';

const FAULT_MS = 2_000;
/** About as many small packets as the receive buffer of a node holds. */
const INBOX_MAX = 5_000;

export interface SlowPlan {
	readonly size: number;
	/** How many members are slow. The others need no time. */
	readonly slow: number;
	/** The packets that a slow member can read and send in a second. A timer costs as much as a packet. */
	readonly capacity: number;
	readonly fault: keyof typeof FAULTS;
	readonly streams: boolean;
	/** Replaces the default protocol period. The ack timeout is half of it. */
	readonly periodMs?: number;
	/** The slow members get this capacity ten seconds after the fault. The time until calm then counts from there. */
	readonly laterCapacity?: number;
}

const isInZone = ({ index }: Pick<SimHost, 'index'>): boolean => index % 3 === 2;

export const FAULTS = {
	latency(cluster: Cluster): void {
		const end = cluster.network.impose({ applies: () => true, delayMs: 400, packetLoss: 0, streams: true });
		cluster.run(FAULT_MS);
		end();
	},
	pause(cluster: Cluster): void {
		for (const host of cluster.hosts.values()) if (isInZone(host)) cluster.stall(host, FAULT_MS);
		cluster.run(FAULT_MS);
	},
	partition(cluster: Cluster): void {
		const end = cluster.network.impose({
			applies: (a, b) => isInZone(a) !== isInZone(b),
			packetLoss: 1,
			streams: false,
		});
		cluster.run(FAULT_MS);
		end();
	},
	restart(cluster: Cluster, recovery: Recovery): void {
		const [seed, host] = [...cluster.hosts.values()] as [SimHost, SimHost];
		recovery.crashed = host.name;
		cluster.kill(host);
		cluster.run(FAULT_MS);
		cluster.discover(cluster.add(host.name, { address: host.address }), [seed]);
	},
};

export function runSlowMembers(plan: SlowPlan, seed = 1): Promise<Outcome> {
	const { streams, periodMs } = plan;
	const timeouts = periodMs && { protocolPeriodMs: periodMs, ackTimeoutMs: periodMs / 2 };
	const cluster = new Cluster({ seed, host: { streams, ...timeouts } });
	const hosts = cluster.addAcquainted(Array.from({ length: plan.size }, (_, i) => `n${i}`));
	const recovery = new Recovery();
	function setCapacity(capacity: number): void {
		for (const host of hosts.slice(-plan.slow)) host.costMs = 1_000 / capacity;
	}
	cluster.run(3_000);
	setCapacity(plan.capacity);
	cluster.observe({
		// `costMs` covers only the inputs.
		packet(from) {
			from.busyUntil += from.costMs;
		},
		stepped({ inbox }) {
			if (inbox.length > INBOX_MAX) inbox.length = INBOX_MAX;
		},
		event: ({ name }, event) => recovery.note(name, event),
	});
	return recovery.measure({
		packets: () => cluster.packets,
		sleep: (ms) => cluster.run(ms),
		fault() {
			FAULTS[plan.fault](cluster, recovery);
			if (plan.laterCapacity === undefined) return;
			cluster.run(10_000);
			setCapacity(plan.laterCapacity);
		},
	});
}
