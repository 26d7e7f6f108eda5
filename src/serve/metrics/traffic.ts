// Metrics of the network traffic: packets, streams, gossip, state transfers and rejected input.

import type { RejectCode, TrafficCounters } from '../../swim/index.ts';
import { bothWays, counter, each, gauge, type Metric, type Observed, type Sample } from './metric.ts';

// A record, so that the compiler reports missing codes.
const REJECT_CODES: Readonly<Record<RejectCode, true>> = {
	empty: true,
	truncated: true,
	'bad-msgpack': true,
	'bad-field': true,
	'bad-label': true,
	'cannot-decrypt': true,
	'bad-crc': true,
	'bad-compression': true,
	'too-deep': true,
	'too-large': true,
	'unknown-type': true,
	'bad-sync': true,
	'original-longbow': true,
	'not-for-us': true,
	'bad-incarnation': true,
	'bad-version': true,
	'bad-address': true,
	'bad-meta': true,
	'accuser-not-alive': true,
	'unknown-member': true,
	'table-full': true,
	'too-many': true,
	muted: true,
	'name-conflict': true,
	'address-not-allowed': true,
	'name-not-allowed': true,
	'public-address': true,
};
const REASONS = Object.keys(REJECT_CODES) as readonly RejectCode[];

export const TRAFFIC_METRICS: readonly Metric[] = [
	{
		name: 'gossip_packets_total',
		type: 'counter',
		help: 'UDP packets by purpose: probe, gossip, sync (state transfers) and user (application messages).',
		labels: ['direction', 'type'],
		read: (observed) => byTraffic(observed, 'packetsSent', 'packetsReceived'),
	},
	{
		name: 'gossip_packet_bytes_total',
		type: 'counter',
		help: 'Bytes in UDP packets by purpose, without IP and UDP headers.',
		labels: ['direction', 'type'],
		read: (observed) => byTraffic(observed, 'bytesSent', 'bytesReceived'),
	},
	{
		name: 'gossip_streams_total',
		type: 'counter',
		help: 'TCP connections opened and accepted by this node.',
		labels: ['direction'],
		read: ({ status: { counters } }) =>
			each('direction', { opened: counters.streamsOpened, accepted: counters.streamsAccepted }),
	},
	{
		name: 'gossip_stream_bytes_total',
		type: 'counter',
		help: 'Bytes on TCP connections: push/pull state exchanges, TCP pings and messages.',
		labels: ['direction'],
		read: ({ status: { counters } }) => bothWays(counters.streamBytesSent, counters.streamBytesReceived),
	},
	{
		name: 'gossip_updates_total',
		type: 'counter',
		help: 'Member updates sent in packets, including repeated ones.',
		labels: ['transmission'],
		read: ({ status: { counters } }) =>
			each('transmission', { first: counters.updatesSent, again: counters.updatesResent }),
	},
	{
		name: 'gossip_queue_depth',
		type: 'gauge',
		help: 'Queued member updates and application messages that are still being gossiped.',
		labels: ['queue'],
		read: ({ status: { sizes } }) => each('queue', { updates: sizes.updates, user: sizes.userBroadcasts }),
	},
	gauge(
		'gossip_queue_oldest_seconds',
		'Age of the oldest member update that is still being gossiped.',
		({ status }) => status.oldestUpdateMs / 1_000,
	),
	counter(
		'gossip_digests_compared_total',
		'View digests of other members that this node compared with its own.',
		({ status }) => status.counters.digestsCompared,
	),
	counter(
		'gossip_digest_mismatches_total',
		'View digests of other members that differed. Short differences are normal while updates spread.',
		({ status }) => status.counters.digestMismatches,
	),
	{
		name: 'gossip_syncs_total',
		type: 'counter',
		help: 'State transfers over UDP, started and completed by this node.',
		labels: ['step'],
		read: ({ status: { counters } }) =>
			each('step', { started: counters.syncsStarted, completed: counters.syncsCompleted }),
	},
	counter(
		'gossip_push_pulls_total',
		'Push/pull state exchanges over TCP, as in memberlist.',
		({ status }) => status.counters.pushPulls,
	),
	{
		name: 'gossip_messages_total',
		type: 'counter',
		help: 'Messages between members: received, delivered (acknowledged) and lost (dropped or expired), once per recipient.',
		labels: ['result'],
		read: ({ status: { counters } }) =>
			(['received', 'delivered', 'lost'] as const).map((result) => ({
				labels: { result },
				value: counters.messages[result],
			})),
	},
	counter(
		'gossip_messages_sent_total',
		'Messages sent to other members, once per recipient: delivered, lost or still queued.',
		({ status: { counters, sizes } }) =>
			counters.messages.delivered + counters.messages.lost + (sizes.queuedMessages ?? 0),
	),
	gauge(
		'gossip_messages_queued',
		'Messages that wait for an acknowledgement, once per recipient.',
		({ status }) => status.sizes.queuedMessages ?? 0,
	),
	gauge(
		'gossip_messages_queued_bytes',
		'Memory of the messages that wait for an acknowledgement.',
		({ status }) => status.sizes.queuedBytes ?? 0,
	),
	counter(
		'gossip_messages_missed_total',
		'One-way messages that this node is known to have missed.',
		({ status }) => status.messages?.missed ?? 0,
	),
	gauge(
		'gossip_messages_last_loss_timestamp_seconds',
		'When this node last dropped or missed a message; 0 if never. A member that leaves or restarts causes no loss.',
		({ status: { messages, wallMs } }) => (messages?.lastLoss ? wallMs(messages.lastLoss.at) / 1_000 : 0),
	),
	counter(
		'gossip_requests_refused_total',
		'Requests that this node has refused with MESH_BUSY, because their handler was overloaded or full.',
		({ status }) => status.messages?.refused ?? 0,
	),
	gauge(
		'gossip_stalled_topics',
		'Topics whose messages this node drops, because their subscribers or handlers do not finish.',
		({ status }) => status.messages?.stalledTopics.length ?? 0,
	),
	gauge('gossip_links', 'Long-lived TCP connections that carry messages.', ({ status }) => status.sizes.links ?? 0),
	{
		name: 'gossip_event_handlers_total',
		type: 'counter',
		help: 'Calls of event handlers by how they ended: overdue after 30 s, dropped if 64 others were waiting.',
		labels: ['result'],
		read: ({ handlers }) => (handlers === undefined ? [] : each('result', handlers)),
	},
	{
		name: 'gossip_rejected_total',
		type: 'counter',
		help: 'Rejected packets, messages and connections by reason.',
		labels: ['reason'],
		read: ({ status: { counters } }) =>
			REASONS.map((reason) => ({ labels: { reason }, value: counters.rejected[reason] ?? 0 })),
	},
];

/** By direction and purpose. */
function byTraffic({ status }: Observed, sent: keyof TrafficCounters, received: keyof TrafficCounters): Sample[] {
	return Object.entries(status.counters.traffic).flatMap(([type, count]) => [
		{ labels: { direction: 'sent', type }, value: count[sent] },
		{ labels: { direction: 'received', type }, value: count[received] },
	]);
}
