// Time limits for propagation and for observing an idle cluster.

import { setTimeout } from 'node:timers/promises';

/** Gossip is usually immediate, but a missed update waits for a push/pull: every 15 s in Serf's local profile. */
export const PROPAGATION_MS = 40_000;

/** How long to observe an idle cluster: one minute under `npm run soak`. */
export const QUIET_MS: number = process.env.LONGBOW_SOAK === '1' ? 60_000 : 8_000;

/** Runs `check` repeatedly for `ms`. */
export async function staysFor(ms: number, check: () => Promise<void>): Promise<void> {
	const end = performance.now() + ms;
	while (performance.now() < end) {
		await check();
		await setTimeout(250);
	}
}
