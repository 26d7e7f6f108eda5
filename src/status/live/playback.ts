// Types of the playback API, which adds playback controls to the documents of a live node.

import type { MemberState } from '../../swim/index.ts';

/** State of a playback, part of the live documents. Times are in milliseconds since the beginning of the recording. */
export interface LivePlayback {
	/** During a seek, its target. */
	readonly positionMs: number;
	readonly durationMs: number;
	readonly playing: boolean;
	/** Playback speed, 1 = real time. */
	readonly speed: number;
	/** True while the playback is moving to a requested position. */
	readonly seeking: boolean;
	/** The node whose view is shown. With `everyone`, the disagreements between all nodes are added. */
	readonly seenFrom: string;
	readonly everyone: boolean;
	/** Present while that node is not running. The rest of the document is then not a view of this moment. */
	readonly down?: PlaybackDown;
	/** With `everyone`: members about which the running nodes disagree. */
	readonly differing: readonly PlaybackDiffering[];
}

/** Why a simulated node is not running, and since when. */
export interface PlaybackDown {
	readonly cause: 'crashed' | 'left' | 'not-started';
	readonly sinceMs: number;
}

/** A member about which nodes disagree, with the number of nodes per state. */
export interface PlaybackDiffering {
	readonly member: string;
	readonly views: readonly { readonly state: MemberState | 'unknown'; readonly count: number }[];
}

/** The fixed data of a recording: `GET /api/v1/playback`. */
export interface PlaybackDocument {
	readonly schema: number;
	readonly origin: 'simulated' | 'replayed';
	/** A display title, such as *Simulated, seed 7* or *Recorded by longbow-3*. */
	readonly title: string;
	readonly durationMs: number;
	/** Start of the recording in milliseconds since 1970. */
	readonly beganAt: number;
	/** All nodes whose view can be shown. */
	readonly nodes: readonly string[];
	/** State changes in order. Each appears once, at the time of its first observation by any node. */
	readonly marks: readonly PlaybackMark[];
	/** Number of later state changes that were dropped. */
	readonly marksDropped: number;
}

/** A state change of a member, marked on the timeline. */
export interface PlaybackMark {
	readonly atMs: number;
	readonly member: string;
	readonly to: MemberState;
}

/** `POST /api/v1/playback`. Absent fields stay unchanged. */
export interface PlaybackCommand {
	readonly play?: boolean;
	readonly speed?: number;
	readonly seekMs?: number;
	/** Continue to the next state change in the shown view and stop there. */
	readonly step?: boolean;
	readonly seenFrom?: string;
	readonly everyone?: boolean;
}

/** Limits of `speed`. */
export const PLAYBACK_SPEEDS = { least: 1, most: 100 } as const;
