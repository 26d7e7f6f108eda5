// Playback support: the clock, seek bar marks, combined views and commands.

import { wholeSecond } from '../../src/base/index.ts';
import type { LivePlayback, PlaybackCommand, PlaybackMark } from '../../src/status/index.ts';
import type { ViewShare } from '../draw/index.ts';

/** Limit of clock extrapolation. Documents arrive every 250 ms; running further ahead would cause backward jumps. */
const AHEAD_MS = 400;

/** Extrapolates the playback time, `sinceMs` after receiving a document with timestamp `at`. */
export function playedTo(at: number, { playing, seeking, speed }: LivePlayback, sinceMs: number): number {
	return at + (playing && !seeking ? Math.min(Math.max(0, sinceMs), AHEAD_MS) * speed : 0);
}

/** Identifies what a playback shows. It changes once per second of the recording while that plays. */
export function momentOf(playback: LivePlayback | undefined): string {
	if (!playback) return '';
	const { seenFrom, playing, positionMs } = playback;
	return `${seenFrom} ${playing ? wholeSecond(positionMs) : positionMs} ${playing}`;
}

/** Reads a position such as `95`, `1:35` or `2:00:00.4`, in milliseconds. */
export function parsePosition(text: string): number | undefined {
	if (!/^(\d+:){0,2}\d+(\.\d*)?$/.test(text.trim())) return undefined;
	return Math.round(text.split(':').reduce((seconds, part) => seconds * 60 + Number(part), 0) * 1_000);
}

export const SCRUBBER_WIDTH = 1_000;

/** Returns one SVG path for all marks, with one tick per position. */
export function markPath(marks: readonly PlaybackMark[], durationMs: number, y: number, height: number): string {
	const places = new Set(marks.map(({ atMs }) => Math.round((atMs / Math.max(1, durationMs)) * SCRUBBER_WIDTH)));
	return Array.from(places, (x) => `M${x} ${y}v${height}`).join('');
}

/** For each member on which the views disagree, returns the fraction of views that hold each state. */
export function viewShares(playback: LivePlayback | undefined): ReadonlyMap<string, readonly ViewShare[]> {
	return new Map(
		(playback?.differing ?? []).map(({ member, views }) => {
			const all = views.reduce((sum, { count }) => sum + count, 0);
			return [member, views.map(({ state, count }) => ({ state, share: count / all }))];
		}),
	);
}

/** Sends a playback command. Resolves to an error message, or to '' on success. */
export async function command(order: PlaybackCommand): Promise<string> {
	const headers = { 'Content-Type': 'application/json', 'X-Longbow-Mesh': '1' };
	try {
		const response = await fetch('./api/v1/playback', { method: 'POST', headers, body: JSON.stringify(order) });
		return response.ok ? '' : ((await response.json()) as { error: string }).error;
	} catch {
		return 'The playback server is not responding.';
	}
}
