// What the verdict of a playback says in addition to the view of one node, or in its place.

import { plural } from '../../base/index.ts';
import type { LiveSnapshot } from './live.ts';
import { dead, member, type Verdict } from './verdict-parts.ts';

/** A position in a recording: `1:20.0`, `2:00:00.4`. */
export function positionText(positionMs: number): string {
	const hours = Math.floor(positionMs / 3_600_000);
	const rest = new Date(positionMs).toISOString().slice(14, 21);
	return hours > 0 ? `${hours}:${rest}` : rest.replace(/^0/, '');
}

export function nodeDown({ playback }: LiveSnapshot): Verdict | undefined {
	if (!playback?.down) return undefined;
	const { cause, sinceMs } = playback.down;
	const fate =
		cause === 'not-started'
			? ['has not started yet.']
			: [cause === 'crashed' ? dead(cause) : cause, ` at ${positionText(sinceMs)}.`];
	return {
		kind: 'disconnected',
		line: [member(playback.seenFrom), ' ', ...fate],
		detail: ['Select another node or moment.'],
	};
}

/** The rest of the verdict is one node's view, even with `everyone`. */
export function withEveryone(verdict: Verdict, { playback }: LiveSnapshot): Verdict {
	if (!playback?.everyone || verdict.kind === 'disconnected') return verdict;
	const { differing, seenFrom } = playback;
	if (differing.length === 0) return { ...verdict, detail: ['All running nodes agree. ', ...verdict.detail] };
	return {
		kind: verdict.kind === 'well' ? 'views-differ' : verdict.kind,
		line: [`The nodes disagree about ${plural(differing.length, 'member')}.`],
		detail: ['Seen from ', member(seenFrom), ': ', ...verdict.line],
	};
}
