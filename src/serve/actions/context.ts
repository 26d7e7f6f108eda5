// The interface between the actions and the node: its status, its commands and their results.

import type { DiscoveryHealth } from '../../discovery/index.ts';
import type { Mesh, Readiness } from '../../mesh/index.ts';
import type { MemberObject, ProcessFacts, RingDifference, SettingFormat, StatusSource } from '../../status/index.ts';
import type { JoinAnswer } from '../../swim/index.ts';
import type { KeysRequest, KeysResult } from './keys.ts';

export type Tags = Readonly<Record<string, string>>;

/** Read-only operations that need a running node. */
export interface NodeQueries {
	/** Asks members whose view differs for their ring. */
	compareRings(): Promise<readonly RingDifference[]>;
	/** Runs the diagnostic checks: only those in `only`, and only for `peer`, if given. @throws {RangeError} for unknown names. */
	examine(request: { readonly only?: readonly string[]; readonly peer?: string }): Promise<object>;
}

/** All operations, including those that change the node. */
export interface NodeCommands extends NodeQueries {
	/** Contacts peers given as `host:port`. Returns one answer per peer, even if all failed. */
	join(peers: string[]): Promise<readonly JoinAnswer[]>;
	/** Leaves the cluster and stops the mesh. */
	leave(): Promise<LeaveAnswer>;
	/** Lists or changes the keys. @throws {FlightError} if that is not possible. */
	keys(request: KeysRequest): KeysResult | Promise<KeysResult>;
	/** Marks a dead member as left on all members. */
	remove(member: string): Promise<void>;
	/** Messages between members. */
	readonly messages: Pick<Mesh, 'publish' | 'query' | 'subscribe'>;
	/** Like `messages.publish`, but waits at most `timeoutMs` and names the recipients. */
	publishWithin?(topic: string, data: string | undefined, timeoutMs: number): Promise<PublishAnswer>;
	/** Replaces the user's tags, and the weight if `w` is among them. */
	setTags(tags: Tags): Promise<void>;
}

export interface ActionContext {
	readonly source: StatusSource;
	readonly commands: NodeCommands;
	readonly ready: () => Readiness;
	/** Health of each discovery provider. Default: none. */
	readonly discovery?: () => readonly DiscoveryHealth[];
	/** Current information about the process. */
	readonly facts: () => Omit<ProcessFacts, 'discovery'>;
	/** How advice shows settings. Default: as environment variables. */
	readonly formatSetting?: SettingFormat;
}

export interface ClusterStatus {
	readonly self: MemberObject;
	readonly members: readonly MemberObject[];
	readonly count: number;
}

/** `told` of `of` members acknowledged the leave message. */
export interface LeaveAnswer {
	readonly told: number;
	readonly of: number;
	readonly tookMs: number;
}

/** `told` counts the acknowledgements from the `of` other members. It is null in a Serf cluster, which sends none. */
export interface PublishAnswer {
	readonly told: number | null;
	readonly of: number;
	/** With `timeoutMs`, except in a Serf cluster: the other members that have acknowledged, and those that have not. */
	readonly received?: readonly string[];
	readonly unconfirmed?: readonly string[];
}

export interface RemoveAnswer {
	readonly removed: string;
}

/** The current tags of the user, and the weight `w` unless it is 1. */
export interface TagsAnswer {
	readonly tags: Tags;
}

export interface JoinResult {
	readonly answers: readonly JoinAnswer[];
}
