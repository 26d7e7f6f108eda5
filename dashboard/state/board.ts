// A pure reducer that builds the dashboard's data from the documents of the live stream.

import { fold, type LiveSnapshot } from '../../src/status/index.ts';
import type { LiveDocument } from './live-stream.ts';
import { extended, type Trail } from './trail.ts';

export interface Board {
	readonly snapshot: LiveSnapshot | undefined;
	/** The node's clock minus the browser's clock. */
	readonly offsetMs: number;
	/** Arrival time of the latest document, on the browser's clock. */
	readonly arrivedMs: number;
	/** When the node last restarted, if it did since the page was loaded. */
	readonly restartedAt: number | undefined;
	/** The period without data between the last document of the previous process and the restart. */
	readonly gap: { readonly from: number; readonly to: number } | undefined;
	/** The rates of topics and members since the latest snapshot. */
	readonly trail: Trail;
	/** While paused or seeking: the frozen data and the node's time at the pause. */
	readonly held: { readonly snapshot: LiveSnapshot; readonly trail: Trail; readonly at: number } | undefined;
}

export const EMPTY_BOARD: Board = {
	snapshot: undefined,
	offsetMs: 0,
	arrivedMs: 0,
	restartedAt: undefined,
	gap: undefined,
	trail: [],
	held: undefined,
};

/** Applies a document. `arrivedMs` is on the browser's clock. */
export function take(board: Board, document: LiveDocument, arrivedMs: number): Board {
	const next = applied(board, document, arrivedMs);
	const playback = next.snapshot?.playback;
	if (!playback) return next;
	// A seek passes through other moments, so the page stays at the previous one until it has arrived.
	const { snapshot, trail, held } = board;
	return { ...next, held: playback.seeking ? (held ?? (snapshot && { snapshot, trail, at: snapshot.at })) : undefined };
}

function applied(board: Board, document: LiveDocument, arrivedMs: number): Board {
	switch (document.kind) {
		case 'snapshot':
			return {
				...begin(board, document.snapshot, document.snapshot.at - arrivedMs),
				trail: extended([], document.snapshot),
				arrivedMs,
			};
		case 'delta': {
			if (!board.snapshot) return board;
			const snapshot = fold(board.snapshot, document.delta);
			const trail = extended(board.trail, snapshot);
			return { ...board, snapshot, trail, arrivedMs, offsetMs: nearer(board.offsetMs, snapshot.at - arrivedMs) };
		}
		case 'beat': {
			const { at, seq } = document.beat;
			const snapshot = board.snapshot && { ...board.snapshot, at, seq };
			return { ...board, snapshot, arrivedMs, offsetMs: nearer(board.offsetMs, at - arrivedMs) };
		}
		default:
			return document satisfies never;
	}
}

function begin(board: Board, snapshot: LiveSnapshot, offsetMs: number): Board {
	const before = board.snapshot;
	const { startedAt } = snapshot.node;
	// In a playback, seeking backwards or switching to another node is not a restart.
	const restarted = before !== undefined && !snapshot.playback && before.node.startedAt !== startedAt;
	if (!restarted) return { ...board, snapshot, offsetMs };
	// A different node at the same address is not a restart.
	const same = before.node.name === snapshot.node.name;
	return {
		...board,
		snapshot,
		offsetMs,
		restartedAt: same ? startedAt : undefined,
		gap: same ? { from: Math.min(before.at, startedAt), to: startedAt } : undefined,
	};
}

/** A larger change of the offset is a clock jump. Otherwise the least delayed document gives the best estimate. */
const JUMP_MS = 2_000;

function nearer(offsetMs: number, seenMs: number): number {
	return Math.abs(seenMs - offsetMs) > JUMP_MS ? seenMs : Math.max(offsetMs, seenMs);
}

/** Toggles the pause. */
export function pause(board: Board, nodeNowMs: number): Board {
	if (board.held) return { ...board, held: undefined };
	return board.snapshot ? { ...board, held: { snapshot: board.snapshot, trail: board.trail, at: nodeNowMs } } : board;
}

/** Counts the events received since the pause. */
export function newEvents({ snapshot, held }: Board): number {
	if (!snapshot || !held) return 0;
	const known = held.snapshot.events.at(-1)?.seq ?? 0;
	const sameProcess = held.snapshot.node.startedAt === snapshot.node.startedAt;
	return sameProcess ? snapshot.events.filter(({ seq }) => seq > known).length : snapshot.events.length;
}
