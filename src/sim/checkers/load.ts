// Checks that each host's packet rate is bounded, which detects endless request and response loops.

import type { SimHost } from '../host.ts';
import { type CheckerKind, RunAborted } from './checker.ts';

/** Allowed packets per second and member. Generous, because all members may request a state transfer at once. */
const EACH = 50;
const BASE = 500;
const SECOND_MS = 1_000;

export const load: CheckerKind = {
	name: 'load',
	invariant: 6,
	create({ cluster }, report) {
		const sent = new Map<SimHost, number>();
		let second = 0;
		return {
			packet(from, _, __, at) {
				if (at - second >= SECOND_MS) {
					second = at;
					sent.clear();
				}
				const count = (sent.get(from) ?? 0) + 1;
				sent.set(from, count);
				if (count <= BASE + EACH * cluster.hosts.size) return;
				report([from.name], `${from.name} has sent ${count} packets in ${Math.round(at - second)} ms`);
				// Abort, because a self-sustaining packet storm would keep simulated time from advancing.
				throw new RunAborted();
			},
		};
	},
};
