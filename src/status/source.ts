// The interface through which all views (metrics, Flight, HTTP, CLI) read the status of a node.

import type { Address } from '../base/index.ts';
import type { RingView } from '../ring/index.ts';
import type { Config, Counters, Instant, Member, MeshEvent, RejectedSource, Sizes, ViewDigest } from '../swim/index.ts';
import type { EventLogView } from './event-log.ts';
import type { Isolation, UnreachableAddress } from './isolation.ts';
import type { DueTimeCounts, JobStatus } from './job-status.ts';
import type { LiveHistoryView } from './live/live-history.ts';
import type { MessagesStatus } from './messages-status.ts';
import type { RateLimitStatus } from './rate-limit-status.ts';
import type { RegistryStatus } from './registry-status.ts';
import type { FirstSightings } from './started-at.ts';
import type { LastReceivedView, ViewsSummary } from './views.ts';
import type { EvidenceView } from './why/evidence.ts';

/** The status of a node, read-only and always current. */
export interface StatusSource {
	/** This node. */
	readonly self: Member;
	/** All known members sorted by name, including this node and recently dead or left ones. */
	readonly members: readonly Member[];
	/** A member by name, including recently dead or left ones; undefined if unknown. */
	member(name: string): Member | undefined;
	/** The protocol settings in force, including the defaults. */
	readonly config: Config;
	/** Totals since the start: probes, round trips, traffic, suspicions, state changes and rejected input. */
	readonly counters: Readonly<Counters>;
	/** Lifeguard's local health score, 0 is best. */
	readonly health: number;
	/** A hash of this node's view, which members compare with their own. */
	readonly digest: ViewDigest;
	/** Which members agree with the view of this node. */
	readonly views: ViewsSummary;
	/** The last known view of a member; undefined if none was received. */
	heardView(name: string): LastReceivedView | undefined;
	/** The hash ring, as in `mesh.ring`. */
	readonly ring: RingView;
	/** Set while this node is alone or rejected because it cannot join its peers. */
	readonly isolation?: Isolation | undefined;
	/** True from the call of `drain` until the node leaves or closes. */
	readonly draining?: boolean | undefined;
	/** @internal Set while this node or another member is not reachable at its advertised address. */
	readonly unreachable?: UnreachableAddress | undefined;
	/** @internal During startup, the time since which the memberlist peers have not listed this node. */
	readonly unlistedSince?: Instant | undefined;
	/** @internal How late the timers of this process are while it is busy; otherwise 0. */
	readonly lateMs?: number | undefined;
	/** @internal Whether a discovered address is one of this node. */
	readonly isItself?: ((address: Address) => boolean) | undefined;
	/** @internal */
	readonly firstSightings?: FirstSightings;
	/** The jobs of `own` and `schedule`; undefined if the node has never registered one. */
	readonly jobs?: readonly JobStatus[] | undefined;
	/** The totals of all schedules, including stopped ones; undefined if the node has never registered one. */
	readonly dueTimes?: DueTimeCounts | undefined;
	/** Traffic and losses; undefined if the node has never sent or received a message. */
	readonly messages?: MessagesStatus | undefined;
	/** The open registries; undefined if the node has none. */
	readonly registries?: readonly RegistryStatus[] | undefined;
	/** The counters of `longbow-mesh/rate-limit`; undefined if the node has none. */
	readonly rateLimits?: readonly RateLimitStatus[] | undefined;
	/** Sizes of the tables that network input can fill. */
	readonly sizes: Sizes;
	/** Hosts with the most rejected input, highest first. */
	refusedSources(max: number): readonly RejectedSource[];
	/** Age in milliseconds of the oldest member update that is still being gossiped; 0 = none. */
	readonly oldestUpdateMs: number;
	/** The current time of the node's clock, as in `Member.changedAt`. */
	now(): Instant;
	/** Converts a time of the node's clock to milliseconds since 1970. */
	wallMs(instant: Instant): number;
	/** When a suspect will be declared dead unless it refutes, estimated before an accusation; undefined for others. */
	deadAt(name: string): Instant | undefined;
	/** The latest events in order. */
	readonly events: EventLogView;
	/** Recorded observations about each member. */
	readonly evidence: EvidenceView;
	/** Recent probes, traffic and state changes. */
	readonly history: LiveHistoryView;
	/** Round-trip time of the last direct ack in milliseconds; undefined before the first. */
	rttMs(name: string): number | undefined;
	/** How the member is reached; `stream` = only over TCP. */
	path(name: string): 'udp' | 'stream';
	/** Calls the listener for each event, after the state is updated. Returns a function that removes it. */
	onEvent(listener: (event: MeshEvent) => void): () => void;
}
