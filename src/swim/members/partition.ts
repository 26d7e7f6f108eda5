// Distinguishes a partition from crashes by the number of members that are missing at once (X18: refused streams).

import { State } from '../member.ts';
import type { Context } from '../state/context.ts';
import type { Slot } from '../state/member-table.ts';
import { suspicionMinMs } from './suspicion.ts';

/** More missing members than this indicate a partition at any cluster size. */
const MAX_MISSING = 8;
/** Share of the live members that may be missing. */
const MISSING_SHARE = 1 / 8;

/**
 * Whether a rejecting firewall is more likely than crashes, judging by the number of other members that are suspect or
 * died within the suspicion timeout.
 */
export function looksLikePartition({ table, config, now }: Context, besides: Slot): boolean {
	const max = Math.min(MAX_MISSING, Math.floor(table.live * MISSING_SHARE));
	const since = now - suspicionMinMs(config, table.live);
	let missing = 0;
	for (let slot = 0; slot < table.slots && missing <= max; slot++) {
		if (slot === besides || !table.isKnown(slot)) continue;
		const state = table.state(slot);
		if (state === State.suspect || (state === State.dead && table.changedAt[slot]! > since)) missing++;
	}
	return missing > max;
}
