// Remembers when something happened to the latest jobs, whether or not this node has registered them.

import type { Instant } from '../../swim/index.ts';

/** With more ids than this, the oldest is forgotten. */
export const RECENT_IDS_MAX = 16_384;

export class RecentIds extends Map<string, Instant> {
	add(now: Instant, id: string): void {
		this.delete(id);
		this.set(id, now);
		if (this.size > RECENT_IDS_MAX) this.delete(this.keys().next().value!);
	}
}
