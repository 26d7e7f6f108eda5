// Counters of one node since its start. They only increase.

import type { RejectCode } from '../codec.ts';
import type { MemberState } from '../member.ts';

/**
 * Purpose of a packet: probes and acks with piggybacked updates; gossip and leaves; state transfers; application
 * messages.
 */
export type Traffic = 'probe' | 'gossip' | 'sync' | 'user';

/** All kinds of traffic. */
export const TRAFFIC_KINDS: readonly Traffic[] = ['probe', 'gossip', 'sync', 'user'];

/** Packets and bytes of one kind of traffic. */
export interface TrafficCounters {
	packetsSent: number;
	packetsReceived: number;
	/** UDP payload bytes, including label and encryption overhead. */
	bytesSent: number;
	bytesReceived: number;
}

/**
 * How a probe was answered: by the member in time, by the member late, through a helper, over a stream, or not at
 * all.
 */
export type ProbeAnswer = 'direct' | 'late' | 'helper' | 'stream' | 'none';

/** Upper bounds of the round-trip histogram in milliseconds; a last bucket has no bound. */
export const RTT_BOUNDS_MS: readonly number[] = [0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500];

/** Upper bounds of the propagation histogram in milliseconds. */
export const PROPAGATION_BOUNDS_MS: readonly number[] = [5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000];

/** Counters kept by the machine. */
export interface Counters {
	/** Ping messages in packets, including those sent for indirect probes. */
	pingsSent: number;
	pingsReceived: number;
	/** Number of probes started. */
	probes: number;
	/** Probes that a closed watch started. */
	connectionsLost: number;
	/** Probes that waited longer because the member had accepted their TCP connection. */
	busyProbes: number;
	/** Finished probes by answer. */
	readonly probeAnswers: Record<ProbeAnswer, number>;
	/** Round trips of direct acks: count per bucket of their Prometheus histogram, and their sum in milliseconds. */
	readonly rtt: { readonly classes: Uint32Array; sumMs: number };
	// X17: beacons.
	/** Ages of beacons at their first arrival: count per bucket of their Prometheus histogram, and their sum. */
	readonly propagation: { readonly classes: Uint32Array; sumMs: number };
	readonly traffic: Readonly<Record<Traffic, TrafficCounters>>;
	/** First transmissions of member updates; `updatesResent` counts retransmissions. */
	updatesSent: number;
	updatesResent: number;
	/** Suspicions started by failed probes of this node. */
	accusations: number;
	/** Confirmations of running suspicions. */
	confirmations: number;
	refutations: number;
	stalls: number;
	streamsOpened: number;
	streamsAccepted: number;
	/** TCP payload bytes, including label and encryption overhead. */
	streamBytesSent: number;
	streamBytesReceived: number;
	// X2: view digest.
	/** Digests compared with ours, and how many differed. */
	digestsCompared: number;
	digestMismatches: number;
	syncsStarted: number;
	syncsCompleted: number;
	pushPulls: number;
	/** Direct messages. `delivered` and `lost` count acknowledged and unacknowledged sends, once per receiver. */
	readonly messages: { received: number; delivered: number; lost: number };
	/** State changes of other members by `from>to` (the pairs of STATE_CHANGES); absent = 0. */
	readonly stateChanges: Partial<Record<`${MemberState}>${MemberState}`, number>>;
	/** Rejected input by reason; absent = 0. */
	readonly rejected: Partial<Record<RejectCode, number>>;
}

/** Creates counters that are all 0. */
export function newCounters(): Counters {
	return {
		pingsSent: 0,
		pingsReceived: 0,
		probes: 0,
		connectionsLost: 0,
		busyProbes: 0,
		probeAnswers: { direct: 0, late: 0, helper: 0, stream: 0, none: 0 },
		rtt: { classes: new Uint32Array(RTT_BOUNDS_MS.length + 1), sumMs: 0 },
		propagation: { classes: new Uint32Array(PROPAGATION_BOUNDS_MS.length + 1), sumMs: 0 },
		traffic: { probe: newTraffic(), gossip: newTraffic(), sync: newTraffic(), user: newTraffic() },
		updatesSent: 0,
		updatesResent: 0,
		accusations: 0,
		confirmations: 0,
		refutations: 0,
		stalls: 0,
		streamsOpened: 0,
		streamsAccepted: 0,
		streamBytesSent: 0,
		streamBytesReceived: 0,
		digestsCompared: 0,
		digestMismatches: 0,
		syncsStarted: 0,
		syncsCompleted: 0,
		pushPulls: 0,
		messages: { received: 0, delivered: 0, lost: 0 },
		stateChanges: {},
		rejected: {},
	};
}

function newTraffic(): TrafficCounters {
	return { packetsSent: 0, packetsReceived: 0, bytesSent: 0, bytesReceived: 0 };
}

/** Adds a round trip to the histogram. */
export function countRtt({ rtt }: Counters, tookMs: number): void {
	classify(rtt, RTT_BOUNDS_MS, tookMs);
}

/** Adds the age of a beacon to the histogram. */
export function countPropagation({ propagation }: Counters, ageMs: number): void {
	classify(propagation, PROPAGATION_BOUNDS_MS, ageMs);
}

function classify(counts: Counters['rtt'], bounds: readonly number[], ms: number): void {
	let at = 0;
	while (at < bounds.length && ms > bounds[at]!) at++;
	counts.classes[at]!++;
	counts.sumMs += ms;
}

/** Sum over all kinds of traffic. */
export function totalTraffic({ traffic }: Readonly<Counters>, key: keyof TrafficCounters): number {
	return traffic.probe[key] + traffic.gossip[key] + traffic.sync[key] + traffic.user[key];
}
