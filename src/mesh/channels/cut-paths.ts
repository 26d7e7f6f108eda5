// Decides whether a member that does not answer directly is behind a cut path, and warns of it (X38: detours).
// Silence alone does not show that: the member can be paused or gone, and packet loss causes timeouts too. So the
// member must answer through others, many times in a row, while it does not answer this node.

import type { Instant } from '../../swim/index.ts';
import type { Scope } from '../runtime/scope.ts';

/** Checks that only a helper answers. Whatever the packet loss, each has a chance of at most 1 in 5 to do so by luck. */
const HELPED_CHECKS = 10;
/** Without a detour: the timeouts before a probe that only a helper answers, and those after it. */
const TIMEOUTS_BEFORE_PROBE = 18;
const TIMEOUTS_AFTER_PROBE = 4;
const WARNING_INTERVAL_MS = 600_000;

/** What is known of a member since it has last answered directly. */
interface Evidence {
	readonly since: Instant;
	timeouts: number;
	helpedChecks: number;
	/** The number of timeouts that proves the cut, once a probe has shown that the member answers others. */
	timeoutsNeeded: number;
	isCut: boolean;
}

export class CutPaths {
	readonly #scope: Scope;
	readonly #evidence = new Map<string, Evidence>();
	readonly #warnedAt = new Map<string, Instant>();

	constructor(scope: Scope) {
		this.#scope = scope;
	}

	/** Whether the path is cut, or may be. */
	isDoubted(name: string): boolean {
		return this.#evidence.has(name);
	}

	/** Defined if the path is cut. */
	since(name: string): Instant | undefined {
		const evidence = this.#evidence.get(name);
		return evidence?.isCut ? evidence.since : undefined;
	}

	/** A channel to the member has timed out, and has no detour. */
	noteTimeout(name: string): void {
		const evidence = this.#of(name);
		if (++evidence.timeouts < evidence.timeoutsNeeded) return;
		const problem = `${name} answers other members, but not this node, so messages between the two fail`;
		this.#report(name, `${problem}; a detour needs a member that reaches both`);
	}

	noteHelpedProbe(name: string): void {
		const evidence = this.#evidence.get(name);
		if (evidence && evidence.timeouts >= TIMEOUTS_BEFORE_PROBE)
			evidence.timeoutsNeeded = Math.min(evidence.timeoutsNeeded, evidence.timeouts + TIMEOUTS_AFTER_PROBE);
	}

	/** The member has answered a check through the helper. */
	noteHelpedCheck(name: string, helper: string): void {
		const evidence = this.#of(name);
		// Messages arrive, so the earlier timeouts no longer show that they fail.
		evidence.timeouts = 0;
		evidence.timeoutsNeeded = Number.POSITIVE_INFINITY;
		if (++evidence.helpedChecks < HELPED_CHECKS) return;
		this.#report(name, `${name} does not answer this node directly, so messages take a detour through ${helper}`);
	}

	/** The member has answered directly. */
	end(name: string): void {
		this.#evidence.delete(name);
	}

	forget(name: string): void {
		this.end(name);
		this.#warnedAt.delete(name);
	}

	#report(name: string, problem: string): void {
		const now = this.#scope.runtime.clock.now();
		this.#of(name).isCut = true;
		if (now - (this.#warnedAt.get(name) ?? Number.NEGATIVE_INFINITY) < WARNING_INTERVAL_MS) return;
		this.#warnedAt.set(name, now);
		this.#scope.warn('MESH_PATH_BROKEN', `${problem}; check the firewalls and routes between the two`);
	}

	#of(name: string): Evidence {
		const evidence = this.#evidence.get(name) ?? {
			since: this.#scope.runtime.clock.now(),
			timeouts: 0,
			helpedChecks: 0,
			timeoutsNeeded: Number.POSITIVE_INFINITY,
			isCut: false,
		};
		this.#evidence.set(name, evidence);
		return evidence;
	}
}
