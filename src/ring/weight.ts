// The weight of a member on the ring.

import { type Member, WEIGHT_TAG } from '../swim/index.ts';
import { MAX_WEIGHT } from './hash-ring.ts';

/** Weight of a member from its tag, a whole number from 0 to 1,000; 1 if absent or invalid. */
export function weightOf(member: Pick<Member, 'tags'>): number {
	const text = member.tags[WEIGHT_TAG];
	if (text === undefined || !/^\d{1,4}$/.test(text)) return 1;
	const weight = Number(text);
	return weight <= MAX_WEIGHT ? weight : 1;
}
