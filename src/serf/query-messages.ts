// Encodes and decodes queries, responses and relayed responses (serf messages.go).

import { type Address, EMPTY, ipBytes, ipText, utf8, utf8Text } from '../base/index.ts';
import type { Member, MemberState } from '../swim/index.ts';
import { fieldNames, MsgpackReader, MsgpackWriter, readMap, writeTags } from '../wire/index.ts';
import { encode, readFields, readTime, SerfType, writeMap } from './fields.ts';

/** Bits of a query's Flags. In a response, `ack` marks a bare acknowledgement. */
export const QueryFlag = { ack: 1, noBroadcast: 2 } as const;

/** A query, as sent by `serf query`. */
export interface Query {
	readonly time: number;
	readonly id: number;
	readonly name: string;
	/** The reply address: an IP address of 4 or 16 bytes. */
	readonly addr: Uint8Array;
	readonly port: number;
	readonly flags: number;
	/** Encoded filters; see filters.ts. */
	readonly filters: readonly Uint8Array[];
	readonly payload: Uint8Array;
	/** Number of members that relay a copy of each response. */
	readonly relayFactor: number;
	/** Name of the node that sent the query. */
	readonly source: string;
	/** How long after its arrival the query can be answered. */
	readonly timeoutMs: number;
}

/** An answer, or the acknowledgement of a query. */
export interface QueryResponse {
	readonly time: number;
	readonly id: number;
	readonly from: string;
	readonly flags: number;
	readonly payload: Uint8Array | undefined;
}

/** A message to be forwarded to an address. */
export interface Relayed {
	readonly to: Address;
	/** Name of the member at that address. */
	readonly name: string;
	readonly message: Uint8Array;
}

const QUERY = fieldNames(
	'Addr',
	'Filters',
	'Flags',
	'ID',
	'LTime',
	'Name',
	'Payload',
	'Port',
	'RelayFactor',
	'SourceNode',
	'Timeout',
);
const RESPONSE = fieldNames('Flags', 'From', 'ID', 'LTime', 'Payload');
const RELAY = fieldNames('DestAddr', 'DestName');
const UDP_ADDRESS = fieldNames('IP', 'Port', 'Zone');
const MEMBER = fieldNames(
	'Addr',
	'DelegateCur',
	'DelegateMax',
	'DelegateMin',
	'Name',
	'Port',
	'ProtocolCur',
	'ProtocolMax',
	'ProtocolMin',
	'Status',
	'Tags',
);

/** Maximum number of filters. A query with more is not answered. */
export const MAX_FILTERS = 16;
/** Limits traffic amplification. Serf allows 255 relays, and recommends a few. */
const RELAYS_MAX = 8;
/** Serf counts time in nanoseconds. */
const NS_PER_MS = 1_000_000;

type Values<T> = readonly { [K in keyof T]-?: readonly [name: K, read: (reader: MsgpackReader) => T[K]] }[keyof T][];

const bytes = (reader: MsgpackReader): Uint8Array => new Uint8Array(reader.view());
const text = (reader: MsgpackReader): string => utf8Text(reader.view());
const uint32 = (reader: MsgpackReader): number => reader.uint32();

/** The fields of a query in the order of their names, and how they are read. */
const QUERY_VALUES: Values<Query> = [
	['addr', bytes],
	['filters', readList],
	['flags', uint32],
	['id', uint32],
	['time', readTime],
	['name', text],
	['payload', bytes],
	['port', (reader) => reader.uint16()],
	['relayFactor', (reader) => Math.min(reader.uint(), RELAYS_MAX)],
	['source', text],
	['timeoutMs', (reader) => reader.uint() / NS_PER_MS],
];
const RESPONSE_VALUES: Values<QueryResponse> = [
	['flags', uint32],
	['from', text],
	['id', uint32],
	['time', readTime],
	['payload', bytes],
];

// All decoders take the message with its type byte and throw WireError on invalid input.

export function decodeQuery(message: Uint8Array): Query {
	const query = {
		time: 0,
		id: 0,
		name: '',
		addr: EMPTY,
		port: 0,
		flags: 0,
		filters: [] as readonly Uint8Array[],
		payload: EMPTY,
		relayFactor: 0,
		source: '',
		timeoutMs: 0,
	};
	readFields(message, QUERY, (field, reader) => {
		const [name, read] = QUERY_VALUES[field]!;
		Object.assign(query, { [name]: read(reader) });
	});
	return query;
}

/** Encodes a query. */
export function encodeQuery(query: Query): Uint8Array {
	return encode(SerfType.query, QUERY, [
		(w) => w.str(query.addr),
		(w) => {
			w.arrayHeader(query.filters.length);
			for (const filter of query.filters) w.str(filter);
		},
		(w) => w.uint(query.flags),
		(w) => w.uint(query.id),
		(w) => w.uint(query.time),
		(w) => w.str(utf8(query.name)),
		(w) => w.str(query.payload),
		(w) => w.uint(query.port),
		(w) => w.uint(query.relayFactor),
		(w) => w.str(utf8(query.source)),
		(w) => w.uint(Math.round(query.timeoutMs) * NS_PER_MS),
	]);
}

export function decodeQueryResponse(message: Uint8Array): QueryResponse {
	const response = { time: 0, id: 0, from: '', flags: 0, payload: undefined as Uint8Array | undefined };
	readFields(message, RESPONSE, (field, reader) => {
		const [name, read] = RESPONSE_VALUES[field]!;
		Object.assign(response, { [name]: read(reader) });
	});
	return response;
}

export function encodeQueryResponse(response: QueryResponse): Uint8Array {
	return encode(SerfType.queryResponse, RESPONSE, [
		(w) => w.uint(response.flags),
		(w) => w.str(utf8(response.from)),
		(w) => w.uint(response.id),
		(w) => w.uint(response.time),
		(w) => (response.payload === undefined ? w.nil() : w.str(response.payload)),
	]);
}

export function decodeRelay(message: Uint8Array): Relayed {
	const reader = new MsgpackReader();
	reader.reset(message, 1);
	let host = '';
	let port = 0;
	let name = '';
	readMap(reader, RELAY, (field) => {
		if (field === 1) name = utf8Text(reader.view());
		else
			readMap(reader, UDP_ADDRESS, (part) => {
				if (part === 0) host = ipText(reader.view()) ?? '';
				else if (part === 1) port = reader.uint16();
				else reader.skip();
			});
	});
	return { to: { host, port }, name, message: message.slice(reader.at) };
}

export function encodeRelay({ to, name, message }: Relayed): Uint8Array {
	const writer = new MsgpackWriter(128 + message.length);
	writer.byte(SerfType.relay);
	writeMap(writer, RELAY, [
		(w) =>
			writeMap(w, UDP_ADDRESS, [(a) => a.str(ipBytes(to.host) ?? EMPTY), (a) => a.uint(to.port), (a) => a.str(EMPTY)]),
		(w) => w.str(utf8(name)),
	]);
	writer.raw(message);
	return writer.copy();
}

/** Serf's MemberStatus numbers. Serf has no suspect status. */
const MEMBER_STATUS = { alive: 1, suspect: 1, left: 3, dead: 4 } as const satisfies Record<MemberState, number>;

/** Encodes a member as the response to a `_serf_conflict` query. */
export function encodeConflictResponse(member: Member): Uint8Array {
	const [pmin = 0, pmax = 0, pcur = 0, dmin = 0, dmax = 0, dcur = 0] = member.protocol;
	return encode(SerfType.conflictResponse, MEMBER, [
		(w) => w.str(ipBytes(member.address.host) ?? new Uint8Array(0)),
		(w) => w.uint(dcur),
		(w) => w.uint(dmax),
		(w) => w.uint(dmin),
		(w) => w.str(utf8(member.name)),
		(w) => w.uint(member.address.port),
		(w) => w.uint(pcur),
		(w) => w.uint(pmax),
		(w) => w.uint(pmin),
		(w) => w.uint(MEMBER_STATUS[member.state]),
		(w) => writeTags(w, member.tags),
	]);
}

// Keeps one element more than the limit, so that the caller can detect the excess.
function readList(reader: MsgpackReader): readonly Uint8Array[] {
	const list: Uint8Array[] = [];
	for (let left = reader.arrayHeader(); left > 0; left--) {
		const element = reader.view();
		if (list.length <= MAX_FILTERS) list.push(new Uint8Array(element));
	}
	return list;
}
