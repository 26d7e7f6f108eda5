// Journal format 3: the record types, their encoding, and how a journal is recognised. See docs/internals/formats.md.

import type { Config, Instant, Member, MeshEvent, ProbeAnswer, RejectedSource, ViewDigest } from '../swim/index.ts';

export const FORMAT = 3;

/** A member, with this node's measurements of it. */
export interface MemberEntry extends Member {
	readonly rttMs?: number | undefined;
	readonly deadAt?: Instant | undefined;
	/** Absent for UDP. */
	readonly path?: 'stream' | undefined;
}

/** Nested increments of counters. Zeros are omitted. */
export interface Increments {
	readonly [name: string]: number | Increments;
}

/** Values of the node that a record replaces as a whole. */
export interface Gauges {
	/** Milliseconds since 1970 at time 0 of the node's clock. */
	readonly wallMs: number;
	readonly health: number;
	readonly digest: ViewDigest;
	readonly oldestUpdateMs: number;
	readonly rejectedSources: readonly RejectedSource[];
}

/** A status update. Unchanged fields are omitted. */
export interface Status extends Partial<Gauges> {
	readonly sizes?: Readonly<Record<string, number>> | undefined;
	readonly counters?: Increments | undefined;
}

/** A tuple, because probes are most of a journal. `view` is the digest in the ack: `true` if it equals ours. */
export type ProbeResult = readonly [
	member: string,
	agoMs: number,
	rttMs: number,
	view: true | ViewDigest | null,
	answer?: Exclude<ProbeAnswer, 'direct'>,
];

/** The first record of each file: the complete state, so that no file depends on another. */
export interface Header extends Status {
	readonly type: 'header';
	readonly at: Instant;
	readonly config: Config;
	readonly members: readonly MemberEntry[];
}

/** A record after the header. */
export type JournalRecord = { readonly at: Instant } & (
	| { readonly type: 'probes'; readonly probes: readonly ProbeResult[] }
	| { readonly type: 'event'; readonly event: MeshEvent }
	| { readonly type: 'member'; readonly member: MemberEntry }
	| ({ readonly type: 'status' } & Status)
	| { readonly type: 'end'; readonly reason: string }
);

declare const __LONGBOW_VERSION__: string | undefined;

const SIGNATURE = '{"journal":"longbow-mesh",';
const BINARY_SIGNATURES = ['LBMJ\x01\n', 'LBMJ\x02\n'];

/** How much of a file {@link startsLikeJournal} needs. */
export const SIGNATURE_BYTES: number = SIGNATURE.length;

/** Whether a file starts with a journal signature. Also true for an empty file or partial signature left by a crash. */
export function startsLikeJournal(file: Uint8Array): boolean {
	const start = startOf(file);
	return [SIGNATURE, ...BINARY_SIGNATURES].some((signature) => signature.startsWith(start.slice(0, signature.length)));
}

/** Whether a file has format 1 or 2. */
export function isBinaryJournal(file: Uint8Array): boolean {
	return BINARY_SIGNATURES.some((signature) => startOf(file).startsWith(signature));
}

function startOf(file: Uint8Array): string {
	return String.fromCharCode(...file.subarray(0, SIGNATURE_BYTES));
}

/** Encodes a record as one JSON line. Measurements in periodic records are rounded to microseconds. */
export function encodeRecord(record: Header | JournalRecord): Uint8Array {
	const version = typeof __LONGBOW_VERSION__ === 'string' ? __LONGBOW_VERSION__ : undefined;
	const fields = record.type === 'header' ? { journal: 'longbow-mesh', format: FORMAT, version, ...record } : record;
	const isPeriodic = record.type === 'probes' || record.type === 'status';
	return Buffer.from(`${JSON.stringify(fields, isPeriodic ? rounded : undefined)}\n`);
}

function rounded(key: string, value: unknown): unknown {
	return typeof value === 'number' && key !== 'at' ? Math.round(value * 1_000) / 1_000 : value;
}
