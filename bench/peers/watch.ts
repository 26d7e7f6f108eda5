// Tracks the events of our nodes: member counts, false positives, and the propagation of one change at a time.

import { TIMEOUT_MS, type Timing, type Traffic } from '../../test/support/peers/protocol.ts';
import { holdsWithin } from '../../test/support/until.ts';

/** An event about a member: it joined, died or left, changed its metadata, failed the observer's probe, or was marked suspect. */
export type Change = 'joined' | 'gone' | 'retagged' | 'suspected' | 'marked';

interface Propagation {
	readonly began: number;
	readonly subject: string;
	readonly awaited: Change;
	readonly seenBy: Set<string>;
	/** When each observer first had the subject as suspect or dead. */
	readonly markedMs: Map<string, number>;
	firstMs: number;
	lastMs: number;
	suspectMs: number;
}

export class Watch {
	/** Each node's member count, including itself. */
	readonly #known = new Map<string, number>();
	readonly #deadMembers = new Set<string>();
	#suspicions = 0;
	#deadViews = 0;
	#propagation: Propagation | undefined;
	#size = 0;
	/** When all nodes knew `#size` members; 0: not yet. */
	#completeAt = 0;

	get harm(): Pick<Traffic, 'suspicions' | 'deadViews' | 'deadMembers'> {
		return { suspicions: this.#suspicions, deadViews: this.#deadViews, deadMembers: this.#deadMembers.size };
	}

	resetFalsePositives(): void {
		this.#suspicions = 0;
		this.#deadViews = 0;
		this.#deadMembers.clear();
	}

	/** Starts counting this node's events. */
	begin(observer: string): void {
		this.#known.set(observer, 0);
	}

	/** Ignores further events from a node that is about to stop. */
	end(observer: string): void {
		this.#known.delete(observer);
	}

	record(observer: string, subject: string, change: Change): void {
		const known = this.#known.get(observer);
		if (known === undefined) return;
		const propagation = this.#propagation?.subject === subject && observer !== subject ? this.#propagation : undefined;
		if (change === 'joined') this.#count(observer, known + 1);
		else if (change === 'gone') {
			this.#count(observer, known - 1);
			if (propagation === undefined) {
				this.#deadViews++;
				this.#deadMembers.add(subject);
			}
		} else if (change === 'suspected') {
			if (propagation === undefined) this.#suspicions++;
			else propagation.suspectMs ||= performance.now() - propagation.began;
		}
		if (propagation && (change === 'marked' || change === 'gone')) mark(propagation, observer);
		if (propagation?.awaited === change) answer(propagation, observer);
	}

	/** Runs `act` and waits until all observers have reported the awaited change of the subject. */
	async track(subject: string, awaited: Change, observers: number, act: () => Promise<unknown>): Promise<Timing> {
		const propagation: Propagation = {
			began: performance.now(),
			subject,
			awaited,
			seenBy: new Set(),
			markedMs: new Map(),
			firstMs: 0,
			lastMs: 0,
			suspectMs: 0,
		};
		this.#propagation = propagation;
		const [isAnswered] = await Promise.all([
			holdsWithin(() => propagation.seenBy.size === observers, TIMEOUT_MS),
			act(),
		]);
		this.#propagation = undefined;
		const { firstMs, lastMs, suspectMs, seenBy, markedMs } = propagation;
		const allSuspectMs = markedMs.size === observers ? Math.max(...markedMs.values()) : 0;
		return { ms: isAnswered ? lastMs : null, firstMs, suspectMs, allSuspectMs, views: seenBy.size };
	}

	/** Measures the time from `began` until all `size` nodes know each other. */
	async complete(size: number, began: number): Promise<Timing> {
		this.#size = size;
		this.#completeAt = 0;
		this.#look();
		const isComplete = await holdsWithin(() => this.#completeAt > 0, TIMEOUT_MS);
		const ms = isComplete ? this.#completeAt - began : null;
		return {
			ms,
			firstMs: 0,
			suspectMs: 0,
			allSuspectMs: 0,
			views: [...this.#known.values()].filter((known) => known === size).length,
		};
	}

	#count(observer: string, known: number): void {
		this.#known.set(observer, known);
		if (known === this.#size) this.#look();
	}

	#look(): void {
		if (this.#completeAt > 0 || this.#known.size !== this.#size) return;
		for (const known of this.#known.values()) if (known !== this.#size) return;
		this.#completeAt = performance.now();
	}
}

function mark({ markedMs, began }: Propagation, observer: string): void {
	if (!markedMs.has(observer)) markedMs.set(observer, performance.now() - began);
}

function answer(propagation: Propagation, observer: string): void {
	if (propagation.seenBy.has(observer)) return;
	propagation.seenBy.add(observer);
	propagation.lastMs = performance.now() - propagation.began;
	if (propagation.seenBy.size === 1) propagation.firstMs = propagation.lastMs;
}
