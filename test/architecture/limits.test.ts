// The table of limits in docs/limits.md is complete and matches the code.

import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { MAX_LOGGED_HOSTS } from '../../agent/daemon/readers.ts';
import { MAX_CONNECTIONS as FLIGHT_CONNECTIONS } from '../../agent/flight/connections.ts';
import { MAX_VIEWERS as FLIGHT_VIEWERS } from '../../agent/flight/flight-service.ts';
import { SERVER_OPTIONS as FLIGHT_OPTIONS } from '../../agent/flight/grpc-server.ts';
import { HANDLER_LIMITS } from '../../agent/handlers/queue.ts';
import { PENDING_BYTES_MAX } from '../../src/journal/file-journal.ts';
import { CHANNEL_LIMITS } from '../../src/mesh/channels/limits.ts';
import { RUNS_MAX } from '../../src/mesh/jobs/notes.ts';
import { BODY_BYTES_MAX, IDS_MAX } from '../../src/mesh/jobs/protocol.ts';
import { RECENT_IDS_MAX } from '../../src/mesh/jobs/recent-ids.ts';
import { WATCHED_GROUPS_MAX } from '../../src/mesh/jobs/watchers.ts';
import { MAX_LAG } from '../../src/mesh/membership/event-stream.ts';
import { WAITING_MAX, WINDOW } from '../../src/mesh/messages/event-window.ts';
import { HEADER_BYTES_MAX } from '../../src/mesh/messages/headers.ts';
import { TIMEOUT_WATCHES_MAX } from '../../src/mesh/messages/request-timeouts.ts';
import { TOPIC_LIMITS } from '../../src/mesh/messages/running-calls.ts';
import { COUNTED_TOPICS_MAX } from '../../src/mesh/messages/topic-statistics.ts';
import { REGISTRY_LIMITS } from '../../src/mesh/registries/protocol.ts';
import { WAITING_BYTES_MAX } from '../../src/net/group-reader.ts';
import { STREAM_DEFAULTS } from '../../src/net/streams.ts';
import { COUNTER_LIMITS } from '../../src/rate-limit/limits.ts';
import { MAX_CACHED } from '../../src/ring/placement.ts';
import { UNANSWERED_MAX } from '../../src/serf/queries.ts';
import { LISTENER_LIMITS } from '../../src/serve/actions/messages.ts';
import { MAX_ENTRIES } from '../../src/serve/actions/routes.ts';
import { MAX_CONNECTIONS, MAX_KEPT_CONNECTIONS } from '../../src/serve/http/connections.ts';
import { MAX_VIEWERS } from '../../src/serve/http/live.ts';
import { SERVER_OPTIONS } from '../../src/serve/http/server.ts';
import { EVENT_LOG_LIMIT } from '../../src/status/event-log.ts';
import { EVIDENCE_LIMITS } from '../../src/status/why/evidence.ts';
import { DEFAULTS } from '../../src/swim/index.ts';
import { WIRE_LIMITS } from '../../src/wire/index.ts';
import { LINK_FRAME_BYTES_MAX } from '../../src/wire/link-codec.ts';

const page = readFileSync(new URL('../../docs/limits.md', import.meta.url), 'utf8');

/** Rows of the table: the constant's name, then its value. */
const rows = new Map([...page.matchAll(/^\| `([\w.]+)` \| ([^|]+?) \|/gm)].map(([, name, value]) => [name!, value!]));

const LIMITS: Readonly<Record<string, number | undefined>> = {
	...prefixed('limits', DEFAULTS.limits),
	...prefixed('wire', WIRE_LIMITS),
	...prefixed('streams', STREAM_DEFAULTS),
	...prefixed('evidence', EVIDENCE_LIMITS),
	...prefixed('handlers', HANDLER_LIMITS),
	...prefixed('listener', LISTENER_LIMITS),
	...prefixed('channels', CHANNEL_LIMITS),
	...prefixed('topics', TOPIC_LIMITS),
	...prefixed('registries', REGISTRY_LIMITS),
	...prefixed('counters', COUNTER_LIMITS),
	'udp.waitingBytes': WAITING_BYTES_MAX,
	'channels.frameBytes': LINK_FRAME_BYTES_MAX,
	'messages.headerBytes': HEADER_BYTES_MAX,
	'messages.countedTopics': COUNTED_TOPICS_MAX,
	'messages.watchedTimeouts': TIMEOUT_WATCHES_MAX,
	'jobs.votes': IDS_MAX,
	'jobs.runs': RUNS_MAX,
	'jobs.watchedGroups': WATCHED_GROUPS_MAX,
	'jobs.recentIds': RECENT_IDS_MAX,
	'jobs.messageBytes': BODY_BYTES_MAX,
	'groups.cached': MAX_CACHED,
	'routes.entries': MAX_ENTRIES,
	'events.kept': EVENT_LOG_LIMIT,
	'events.lag': MAX_LAG,
	'serfEvents.inFlight': WINDOW,
	'serfEvents.queued': WAITING_MAX,
	'serfQueries.unanswered': UNANSWERED_MAX,
	'journal.pendingBytes': PENDING_BYTES_MAX,
	'http.viewers': MAX_VIEWERS,
	'http.connections': MAX_CONNECTIONS,
	'http.keptConnections': MAX_KEPT_CONNECTIONS,
	'http.headerBytes': SERVER_OPTIONS.maxHeaderSize,
	'http.requestMs': SERVER_OPTIONS.requestTimeout,
	'status.loggedHosts': MAX_LOGGED_HOSTS,
	'flight.viewers': FLIGHT_VIEWERS,
	'flight.connections': FLIGHT_CONNECTIONS,
	'flight.requestBytes': FLIGHT_OPTIONS['grpc.max_receive_message_length'],
	'flight.streams': FLIGHT_OPTIONS['grpc.max_concurrent_streams'],
};

function prefixed(prefix: string, limits: object): Record<string, number> {
	return Object.fromEntries(Object.entries(limits).map(([name, value]) => [`${prefix}.${name}`, value as number]));
}

describe('the limits in docs/limits.md', () => {
	it.each(Object.entries(LIMITS))('%s is %i', (name, value) => {
		expect(rows.get(name)).toBe(value?.toLocaleString('en-US'));
	});

	it('include no limit that the code lacks', () => {
		expect([...rows.keys()].filter((name) => !(name in LIMITS))).toEqual([]);
	});
});
