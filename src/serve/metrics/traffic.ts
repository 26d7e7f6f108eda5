// Metrics of the network traffic: packets, streams, gossip, state transfers and rejected input.

import type { RejectCode, TrafficCounters } from '../../swim/index.ts';
import { bothWays, each, type Metric, type Observed, one, type Sample } from './metric.ts';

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
		read: ({ status: { counters } }) => [
			{ labels: { direction: 'opened' }, value: counters.streamsOpened },
			{ labels: { direction: 'accepted' }, value: counters.streamsAccepted },
		],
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
		read: ({ status: { counters } }) => [
			{ labels: { transmission: 'first' }, value: counters.updatesSent },
			{ labels: { transmission: 'again' }, value: counters.updatesResent },
		],
	},
	{
		name: 'gossip_queue_depth',
		type: 'gauge',
		help: 'Queued member updates and application messages that are still being gossiped.',
		labels: ['queue'],
		read: ({ status: { sizes } }) => [
			{ labels: { queue: 'updates' }, value: sizes.updates },
			{ labels: { queue: 'user' }, value: sizes.userBroadcasts },
		],
	},
	{
		name: 'gossip_queue_oldest_seconds',
		type: 'gauge',
		help: 'Age of the oldest member update that is still being gossiped.',
		labels: [],
		read: ({ status }) => one(status.oldestUpdateMs / 1_000),
	},
	{
		name: 'gossip_digests_compared_total',
		type: 'counter',
		help: 'View digests of other members that this node compared with its own.',
		labels: [],
		read: ({ status }) => one(status.counters.digestsCompared),
	},
	{
		name: 'gossip_digest_mismatches_total',
		type: 'counter',
		help: 'View digests of other members that differed. Short differences are normal while updates spread.',
		labels: [],
		read: ({ status }) => one(status.counters.digestMismatches),
	},
	{
		name: 'gossip_syncs_total',
		type: 'counter',
		help: 'State transfers over UDP, started and completed by this node.',
		labels: ['step'],
		read: ({ status: { counters } }) => [
			{ labels: { step: 'started' }, value: counters.syncsStarted },
			{ labels: { step: 'completed' }, value: counters.syncsCompleted },
		],
	},
	{
		name: 'gossip_push_pulls_total',
		type: 'counter',
		help: 'Push/pull state exchanges over TCP, as in memberlist.',
		labels: [],
		read: ({ status }) => one(status.counters.pushPulls),
	},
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
	{
		name: 'gossip_messages_sent_total',
		type: 'counter',
		help: 'Messages sent to other members, once per recipient: delivered, lost or still queued.',
		labels: [],
		read: ({ status: { counters, sizes } }) =>
			one(counters.messages.delivered + counters.messages.lost + (sizes.queuedMessages ?? 0)),
	},
	{
		name: 'gossip_messages_queued',
		type: 'gauge',
		help: 'Messages that wait for an acknowledgement, once per recipient.',
		labels: [],
		read: ({ status }) => one(status.sizes.queuedMessages ?? 0),
	},
	{
		name: 'gossip_messages_queued_bytes',
		type: 'gauge',
		help: 'Memory of the messages that wait for an acknowledgement.',
		labels: [],
		read: ({ status }) => one(status.sizes.queuedBytes ?? 0),
	},
	{
		name: 'gossip_messages_missed_total',
		type: 'counter',
		help: 'One-way messages that this node is known to have missed.',
		labels: [],
		read: ({ status }) => one(status.messages?.missed ?? 0),
	},
	{
		name: 'gossip_messages_last_loss_timestamp_seconds',
		type: 'gauge',
		help: 'When this node last dropped or missed a message; 0 if never. A member that leaves or restarts causes no loss.',
		labels: [],
		read: ({ status: { messages, wallMs } }) => one(messages?.lastLoss ? wallMs(messages.lastLoss.at) / 1_000 : 0),
	},
	{
		name: 'gossip_requests_refused_total',
		type: 'counter',
		help: 'Requests that this node has refused with MESH_BUSY, because their handler was overloaded or full.',
		labels: [],
		read: ({ status }) => one(status.messages?.refused ?? 0),
	},
	{
		name: 'gossip_stalled_topics',
		type: 'gauge',
		help: 'Topics whose messages this node drops, because their subscribers or handlers do not finish.',
		labels: [],
		read: ({ status }) => one(status.messages?.stalledTopics.length ?? 0),
	},
	{
		name: 'gossip_links',
		type: 'gauge',
		help: 'Long-lived TCP connections that carry messages.',
		labels: [],
		read: ({ status }) => one(status.sizes.links ?? 0),
	},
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
