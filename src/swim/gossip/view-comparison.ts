// Decides whether another member has the same view as this node, and when to repair a difference (X2: view digest).

import type { Address } from '../../base/index.ts';
import type { Instant } from '../member.ts';
import type { ViewDigest } from '../message.ts';
import { disseminationMs } from '../state/broadcast-queue.ts';
import type { Context } from '../state/context.ts';
import { NO_SLOT } from '../state/member-table.ts';
import type { MemberDiff } from './member-diff.ts';

/** Starts state transfers. */
export interface Repairer {
	readonly mayRepair: boolean;
	repair(peer: Address, done: (diff: MemberDiff, isFinal: boolean) => void): void;
}

/** The digest in a member's ack. */
export interface ReceivedView {
	readonly name: string;
	readonly from: Address;
	readonly digest: ViewDigest;
}

/** A digest mismatch that lasts this many dissemination times starts an exchange, even under churn. */
const MAX_CHURN_WAITS = 4;
/** For this time after a tag change, another one may be in flight. */
const TAGS_CHANGING_MS = 60_000;

/**
 * Equal digests prove equal views. Unequal ones prove nothing while tags change, because a change may be in flight at
 * every comparison. A state transfer then decides: it repairs the tags, and shows whether the members differ.
 */
export class ViewComparison {
	/**
	 * Whether a peer's view has ever agreed after this one was stable for one dissemination time. Until then, the node
	 * counts as joining.
	 */
	agreed = false;
	readonly #context: Context;
	readonly #repairer: Repairer;
	/** The members whose views may differ, each with the name hashes in which its last exchange differed. */
	readonly #doubts = new Map<string, readonly number[]>();
	/** Version and live members of the view at the last comparison. */
	#version = -1;
	#live = 0;
	/** Since when the view has not changed, other than by tags. */
	#stableSince: Instant = 0;
	/** Time of the first digest mismatch since the view last changed. */
	#mismatchSince: Instant | undefined;
	/** Time of the first digest mismatch since the last match or exchange. */
	#differsSince: Instant | undefined;

	constructor(context: Context, repairer: Repairer) {
		this.#context = context;
		this.#repairer = repairer;
	}

	/** Compares a member's digest with ours. `foundMembers` is called if an exchange then brings unknown members. */
	compare(view: ReceivedView, foundMembers: (peer: Address) => void): void {
		const { sums, phase, counters, now, observer } = this.#context;
		const isEqual = sums.equals(view.digest.a, view.digest.b);
		if (phase !== 'running') {
			observer.onDigest?.(view.name, view.digest, isEqual);
			return;
		}
		this.#noteChanges();
		counters.digestsCompared++;
		if (isEqual) {
			this.#doubts.delete(view.name);
			this.#agree(view);
			// While tags change, an unequal digest gives no verdict, so the members that sent one still need an exchange. The
			// equal digest of this member must not postpone it.
			if (!this.#areTagsChanging) this.#differsSince = undefined;
			return;
		}
		counters.digestMismatches++;
		if (!this.#areTagsChanging) this.#differ(view);
		this.#mismatchSince ??= now;
		this.#differsSince ??= now;
		if (this.#isRepairDue(view) && this.#repairer.mayRepair) this.#repair(view, foundMembers);
	}

	/** Called when any exchange starts. */
	noteExchange(): void {
		this.#differsSince = undefined;
	}

	/** Called by the reap timer. */
	reap(): void {
		for (const name of this.#doubts.keys())
			if (this.#context.table.findText(name) === NO_SLOT) this.#doubts.delete(name);
	}

	get #areTagsChanging(): boolean {
		const { now, outbox } = this.#context;
		return now - outbox.tagsChangedAt < TAGS_CHANGING_MS;
	}

	get #waitMs(): number {
		const { config, table } = this.#context;
		return disseminationMs(config, table.live);
	}

	#noteChanges(): void {
		const { sums, table, now } = this.#context;
		if (this.#version === sums.version) return;
		if (!this.#areTagsChanging || this.#live !== table.live) this.#stableSince = now;
		this.#version = sums.version;
		this.#live = table.live;
		this.#mismatchSince = undefined;
	}

	#isRepairDue({ name }: ReceivedView): boolean {
		const { now } = this.#context;
		// A joining node does not wait: what it lacks was gossiped before it joined.
		if (!this.agreed) return true;
		if (this.#areTagsChanging && this.#doubts.has(name)) return true;
		// Until this view has settled, the missing updates are probably still being gossiped. Under constant changes it
		// never settles.
		const isSettled = now - this.#mismatchSince! >= this.#waitMs;
		return isSettled || now - this.#differsSince! >= MAX_CHURN_WAITS * this.#waitMs;
	}

	#repair(view: ReceivedView, foundMembers: (peer: Address) => void): void {
		const { table } = this.#context;
		const { size } = table;
		this.#repairer.repair(view.from, (diff, isFinal) => {
			if (this.#areTagsChanging) this.#judge(view, diff);
			if (isFinal && table.size > size) foundMembers(view.from);
		});
	}

	/** A view differs if an exchange cannot repair it: the exchange fails, or the next one finds the same difference. */
	#judge(view: ReceivedView, { isComplete, onlyOurs, onlyTheirs }: MemberDiff): void {
		const differences = new Set([...onlyOurs, ...onlyTheirs]);
		const isLasting = this.#doubts.get(view.name)?.some((nameHash) => differences.has(nameHash));
		// If the peer only lacked other members, the exchange has sent them, and the views count as equal. If it lacked
		// this node, there is no verdict yet: agreement also says that the peer accepts this node, which it has yet to
		// show.
		const isUndecided = onlyTheirs.size > 0 || onlyOurs.has(this.#context.selfIdentity.nameHash);
		if (differences.size === 0) this.#doubts.delete(view.name);
		else this.#doubts.set(view.name, [...differences]);
		if (isLasting || !isComplete) this.#differ(view);
		else if (!isUndecided) this.#agree(view);
	}

	#agree({ name, digest }: ReceivedView): void {
		const { now, observer } = this.#context;
		// While a cluster forms, two nodes can have equal views because both lack the same members. So an equal view sets
		// `agreed` only once updates have stopped arriving.
		if (now - this.#stableSince >= this.#waitMs) this.agreed = true;
		observer.onDigest?.(name, digest, true);
	}

	#differ({ name, digest }: ReceivedView): void {
		if (!this.#doubts.has(name)) this.#doubts.set(name, []);
		this.#context.observer.onDigest?.(name, digest, false);
	}
}
