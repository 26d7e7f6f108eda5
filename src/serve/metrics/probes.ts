// Metrics of failure detection: pings, probes, round trips, local health and stalls.

import { PROPAGATION_BOUNDS_MS, RTT_BOUNDS_MS } from '../../swim/index.ts';
import { bothWays, counter, each, gauge, type Metric } from './metric.ts';

export const PROBE_METRICS: readonly Metric[] = [
	{
		name: 'gossip_pings_total',
		type: 'counter',
		help: 'Ping messages in UDP packets, including relayed ones.',
		labels: ['direction'],
		read: ({ status: { counters } }) => bothWays(counters.pingsSent, counters.pingsReceived),
	},
	counter(
		'gossip_probes_total',
		'Probes started by this node; it probes one member per protocol period.',
		({ status }) => status.counters.probes,
	),
	{
		name: 'gossip_probe_answers_total',
		type: 'counter',
		help: 'Finished probes by result: ack from the member in time (direct) or late, through a helper (indirect probe), over TCP (stream), or no ack (none).',
		labels: ['answer'],
		read: ({ status }) => each('answer', status.counters.probeAnswers),
	},
	{
		name: 'gossip_probe_rtt_seconds',
		type: 'histogram',
		help: 'Round-trip time from a ping to its direct ack.',
		labels: [],
		read: ({ status }) => ({
			bounds: RTT_BOUNDS_MS.map((boundMs) => boundMs / 1_000),
			classes: status.counters.rtt.classes,
			sum: status.counters.rtt.sumMs / 1_000,
		}),
	},
	{
		name: 'gossip_propagation_seconds',
		type: 'histogram',
		help: 'Time until gossip reaches this node: age of beacon messages at their first arrival. The cluster sends one beacon per minute.',
		labels: [],
		read: ({ status }) => ({
			bounds: PROPAGATION_BOUNDS_MS.map((boundMs) => boundMs / 1_000),
			classes: status.counters.propagation.classes,
			sum: status.counters.propagation.sumMs / 1_000,
		}),
	},
	gauge(
		'gossip_health_score',
		'Local health score of this node (Lifeguard): 0 is best, a high score means that this node itself is slow.',
		({ status }) => status.health,
	),
	counter(
		'gossip_probes_busy_total',
		'Probes that waited longer because the member had accepted their TCP connection.',
		({ status }) => status.counters.busyProbes,
	),
	counter(
		'gossip_connections_lost_total',
		'Idle TCP connections that a crash or a proxy closed. Each starts a probe.',
		({ status }) => status.counters.connectionsLost,
	),
	counter(
		'gossip_stalls_total',
		'Stalls of this process that were too long to trust its failure detection.',
		({ status }) => status.counters.stalls,
	),
	{
		name: 'gossip_event_loop_delay_seconds',
		type: 'gauge',
		help: 'Event loop delay of at least the last minute, sampled every 100 ms: 99th percentile and maximum.',
		labels: ['stat'],
		read: ({ loop }) => (loop === undefined ? [] : each('stat', { p99: loop.p99Ms / 1_000, max: loop.maxMs / 1_000 })),
	},
];
