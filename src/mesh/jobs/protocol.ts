// The messages that coordinate jobs, and their timing (X30: jobs).

import { createHash } from 'node:crypto';
import type { RingKey } from '../../ring/index.ts';
import { type Member, supports, utf8, utf8Text } from '../../swim/index.ts';

/** Interval of requests while a job waits. */
export const POLL_MS = 250;
/** A job aborts this long after its last successful round began. */
export const LEASE_MS = 3_000;
/** The lease, 2 s for the run to end, and an allowance for clocks that are 1 % fast or slow. */
export const VOTE_MS = 5_110;
/** The most jobs in one message, and the most votes of one node. */
export const IDS_MAX = 65_536;
export const BODY_BYTES_MAX = 2_097_152;

const ID_LENGTH = 16;
const TYPES = ['claim', 'granted', 'check', 'idle', 'find', 'missing', 'yielded', 'stopping'] as const;

export type Tags = Member['tags'];

export interface JobMessage {
	readonly type: (typeof TYPES)[number];
	readonly group: Tags;
	/** Increases with each request of a process. A response repeats it. */
	readonly round: number;
	readonly ids: readonly string[];
}

export function supportsJobs(member: Member): boolean {
	return supports(member, 'jobs');
}

/** Equal for equal tags in any order. */
export function groupId(tags: Tags): string {
	return JSON.stringify(Object.entries(tags).sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** A hash, because keys can have any length. */
export function jobId(tags: Tags, key: RingKey): string {
	const hash = createHash('sha256').update(groupId(tags));
	return hash
		.update(key instanceof Uint8Array ? key : String(key))
		.digest('base64')
		.slice(0, ID_LENGTH);
}

export function encodeJobMessage({ type, group, round, ids }: JobMessage): Uint8Array {
	return utf8(JSON.stringify({ type, group, round, ids: ids.slice(0, IDS_MAX) }));
}

/** Undefined for a malformed message or an unknown type. */
export function decodeJobMessage(body: Uint8Array): JobMessage | undefined {
	if (body.length > BODY_BYTES_MAX) return undefined;
	try {
		const { type, group, round, ids } = JSON.parse(utf8Text(body));
		const isValid =
			TYPES.includes(type) &&
			Number.isSafeInteger(round) &&
			typeof group === 'object' &&
			Object.values(group).every((value) => typeof value === 'string') &&
			Array.isArray(ids) &&
			ids.every((id) => typeof id === 'string' && id.length === ID_LENGTH);
		return isValid ? { type, group, round, ids } : undefined;
	} catch {
		return undefined;
	}
}
