// serf: membership in a Serf cluster (`compat: serf`).
export { SerfDelegate, type SerfListener } from './delegate.ts';
export { encodeUserEvent, type UserEvent } from './messages.ts';
export { SerfClocks } from './node.ts';
export { type AskedQuery, INTERNAL_PREFIX, QUERY_BYTES_MAX } from './queries.ts';
export { encodeQuery, type Query, QueryFlag, type QueryResponse } from './query-messages.ts';
