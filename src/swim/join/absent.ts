// Tells which addresses of the address book can lead to members that this node does not have.

import type { Target } from '../state/address-book.ts';
import type { Context } from '../state/context.ts';
import { NO_SLOT } from '../state/member-table.ts';

/** Returns a predicate for targets whose address and name belong to neither this node nor a live member. */
export function absentFrom({ table, selfIdentity }: Context): (target: Target) => boolean {
	const live = new Set([selfIdentity.addressText]);
	for (let slot = 0; slot < table.slots; slot++) {
		if (table.isKnown(slot) && table.isLive(slot)) live.add(table.identity(slot).addressText);
	}
	return ({ addressText, nameBytes }) => {
		const slot = table.findName(nameBytes);
		return !live.has(addressText) && (slot === NO_SLOT || !table.isLive(slot));
	};
}
