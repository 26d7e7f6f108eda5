// Entry point `longbow-mesh/serf`: membership in a Serf cluster.

export {
	type AskedQuery,
	createSerfDelegate,
	encodeQuery,
	encodeUserEvent,
	type Packet,
	QUERY_BYTES_MAX,
	type Query,
	QueryFlag,
	type QueryResponse,
	SerfClocks,
	type SerfCounters,
	type SerfDelegate,
	type SerfIgnored,
	type SerfListener,
	type SerfOptions,
	type UserEvent,
} from '../serf/index.ts';

// Internal helpers that earlier releases exported. They remain so that existing programs keep working.

export {
	/** @deprecated Internal helper, kept for compatibility. */
	createReplayDelegate,
	/** @deprecated Internal helper, kept for compatibility. */
	INTERNAL_PREFIX,
} from '../serf/index.ts';

// Results contain types of these entry points, which a user's compiler can name only if it has loaded them.
export type {} from './swim.ts';
export type {} from './wire.ts';
