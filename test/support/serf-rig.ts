// A Serf delegate attached to a host that records its calls, and builders of Serf messages.

import { type Address, utf8 } from '../../src/base/index.ts';
import { SerfDelegate, type SerfOptions } from '../../src/serf/delegate.ts';
import { encodeState, type SerfState, type UserEvent } from '../../src/serf/messages.ts';
import { SerfClocks } from '../../src/serf/node.ts';
import type { AskedQuery } from '../../src/serf/queries.ts';
import { encodeQuery, type Query, type QueryResponse } from '../../src/serf/query-messages.ts';
import type { DelegateHost, Member } from '../../src/swim/index.ts';

const ADDRESSES: Readonly<Record<string, string>> = { us: '10.0.0.1', other: '10.0.0.9', third: '10.0.0.3' };

export const member = (name: string, tags: Record<string, string> = {}): Member => ({
	name,
	address: { host: ADDRESSES[name] ?? '10.0.0.99', port: 7946 },
	state: 'alive',
	incarnation: 1,
	tags,
	protocol: [1, 5, 2, 2, 5, 5],
	own: false,
	changedAt: 0,
	seenAt: 0,
});

export interface Rig {
	readonly serf: SerfDelegate;
	readonly host: DelegateHost;
	readonly broadcasts: { readonly body: Uint8Array; readonly key: string | undefined }[];
	readonly sent: { readonly to: Address; readonly body: Uint8Array }[];
	/** Names of the members that the delegate removed, marked with `!` if pruned. */
	readonly removed: string[];
	readonly delivered: UserEvent[];
	readonly asked: AskedQuery[];
	readonly answered: QueryResponse[];
}

/** A delegate named `us` that knows the members `other`, `third` and `crashed`. Only `third` is a longbow-mesh node. */
export function rig({ nameHolder, ...options }: Partial<SerfOptions> & { readonly nameHolder?: Member } = {}): Rig {
	const all: Omit<Rig, 'serf' | 'host'> = {
		broadcasts: [],
		sent: [],
		removed: [],
		delivered: [],
		asked: [],
		answered: [],
	};
	const serf = new SerfDelegate({
		clocks: new SerfClocks(),
		uptimeMs: () => 1_000,
		expectsState: false,
		...options,
		listener: {
			heard: (event) => all.delivered.push(event),
			asked: (asked) => all.asked.push(asked),
			answered: (response) => all.answered.push(response),
		},
	});
	const crashed: Member = { ...member('crashed'), state: 'dead' };
	const third: Member = { ...member('third'), own: true };
	const members = [member('us', { role: 'web' }), member('other', { role: 'db' }), third, crashed];
	const host: DelegateHost = {
		self: members[0]!,
		nameHolder,
		member: (name) => members.find((each) => each.name === name),
		memberAt: (at) => members.find(({ address }) => address.host === at.host && address.port === at.port),
		others: (count, except) => [members[1]!, members[2]!].filter(({ name }) => name !== except).slice(0, count),
		remove: (name, forget) => all.removed.push(forget ? `${name}!` : name),
		broadcast: (body, key) => all.broadcasts.push({ body, key }),
		send: (to, body) => all.sent.push({ to, body }),
	};
	serf.attach(host);
	return { serf, host, ...all };
}

const QUERY: Query = {
	time: 1,
	id: 42,
	name: 'uptime',
	flags: 1,
	filters: [],
	payload: utf8(''),
	addr: Uint8Array.of(10, 0, 0, 9),
	port: 7_946,
	relayFactor: 0,
	source: 'other',
	timeoutMs: 1_000,
};
let queries = 42;

/** Encodes a query, with a unique ID by default. */
export function query(fields: Partial<Query> = {}): Uint8Array {
	return encodeQuery({ ...QUERY, id: ++queries, ...fields });
}

const NOTHING: SerfState = { memberTime: 1, eventTime: 1, queryTime: 1, statusTimes: new Map(), left: [], events: [] };
export const state = (fields: Partial<SerfState>): Uint8Array => encodeState({ ...NOTHING, ...fields });
