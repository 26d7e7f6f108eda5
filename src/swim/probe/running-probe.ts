// The state of an in-flight probe: its pings, helpers and responses.

import { type Address, sameAddress } from '../address.ts';
import type { PingResult } from '../gossip/streams.ts';
import type { HelperAnswer, StreamId } from '../io.ts';
import type { Instant } from '../member.ts';
import type { DialResult } from '../message.ts';
import type { Identity } from '../state/identity.ts';
import type { Slot } from '../state/member-table.ts';

/** A running probe. */
export interface Probe {
	readonly seqNo: number;
	readonly slot: Slot;
	/** The target when the probe started. If its slot is reused meanwhile, the probe has no effect. */
	readonly target: Identity;
	/** Incarnation of its last alive message at the start. */
	readonly payloadIncarnation: number;
	readonly startedAt: Instant;
	readonly verdictAt: Instant;
	/** Repeated pings. Each has its own sequence number, so that every ack gives a round trip. */
	repeats: readonly { readonly seqNo: number; readonly sentAt: Instant }[];
	helpers: readonly Helper[];
	nacksExpected: number;
	nacks: number;
	stream: StreamId | undefined;
	/** Result of the TCP ping. `answered`: the member is alive, but packets do not get through. */
	streamResult: PingResult | undefined;
}

export interface Helper {
	readonly identity: Identity;
	answer: HelperAnswer['answer'];
	/** Result of the helper's TCP ping; `asked` while it is pending (X18: refused streams). */
	dialed: DialResult | 'asked' | undefined;
}

/** Creates the initial state of a helper. */
export function newHelper(identity: Identity): Helper {
	return { identity, answer: undefined, dialed: undefined };
}

export function helperAt(probe: Probe, from: Address): Helper | undefined {
	return probe.helpers.find(({ identity }) => sameAddress(identity.address, from));
}

/** When the ping with that sequence number was sent; undefined when it does not belong to this probe. */
export function sentAtOf(probe: Probe, seqNo: number): Instant | undefined {
	if (probe.seqNo === seqNo) return probe.startedAt;
	return probe.repeats.find((repeat) => repeat.seqNo === seqNo)?.sentAt;
}
