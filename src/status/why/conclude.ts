// Finds the most likely cause of a member's state, with one rule per cause, most specific first.

import type { StatusSource } from '../source.ts';
import { addressTaken, forgotten, left, moved, nameConflict, rejectedPackets, restarted } from './causes/identity.ts';
import { conclusion, inspect, type Likely, type Rule } from './causes/likely.ts';
import { cutPath, degraded, mtu, outage, path, slowAcks, udpBlocked, zone } from './causes/network.ts';
import { accuserItself, busyObserver, flapping, hostAnswers, nothing, process, refuted } from './causes/process.ts';
import { diedBeforeTheRest, silent, silentForAWhile } from './causes/silence.ts';
import type { Episode } from './episode.ts';

const RULES: readonly Rule[] = [
	left,
	forgotten(conclude),
	nameConflict,
	addressTaken,
	rejectedPackets,
	silent,
	cutPath,
	degraded,
	restarted,
	moved,
	udpBlocked,
	zone,
	silentForAWhile,
	outage,
	hostAnswers,
	diedBeforeTheRest,
	busyObserver,
	flapping,
	accuserItself,
	slowAcks,
	path,
	refuted,
	mtu,
	process,
	nothing,
];

export function conclude(episode: Episode, source: StatusSource): Likely {
	for (const rule of RULES) {
		const likely = rule(episode, source);
		if (likely) return likely;
	}
	return conclusion('unknown', 'This node has no evidence for the cause.', [inspect(episode)]);
}
