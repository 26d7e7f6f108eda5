// Decides when event handlers run: in the order of the events, and otherwise concurrently.

import { formatAddress } from '../../src/base/index.ts';
import type { Member } from '../../src/swim/index.ts';
import type { EventHandler } from '../config/index.ts';
import type { HandledEvent, MemberEvent, MessageEvent } from './event.ts';
import type { Outcome } from './script.ts';

export const HANDLER_LIMITS = {
	/** Concurrent queries per handler. */
	running: 4,
	/** Per lane. Beyond it, user events and queries are dropped, and member events are merged. */
	waiting: 64,
} as const;
const MEMBER_LANE = 'members';

export interface Call {
	readonly handler: EventHandler;
	readonly event: HandledEvent;
}

export interface HandlerQueueParts {
	/** Never rejects. */
	readonly run: (call: Call) => Promise<Outcome>;
	/** Called once for each call that has ended or was dropped. */
	readonly ended: (call: Call, outcome: Outcome) => void;
}

interface Entry {
	readonly lanes: readonly string[];
	/** The entry starts when fewer than this number of entries precede it in each of its lanes. */
	readonly concurrency: number;
	readonly run: () => Promise<void>;
	running?: Promise<void>;
}

/** Member events of one type for the same handlers. */
interface Batch extends Entry {
	readonly kind: string;
	/** By name and address. */
	readonly members: Map<string, Member>;
	/** Names and addresses. Events that share one are never reordered. */
	readonly subjects: Set<string>;
}

/**
 * Entries that share a lane run in order. All member events share one, as in Serf, so a join never overtakes a leave.
 * Each command has one for its member and user events, and each handler one for its queries. Lanes are named by text,
 * so they outlast a reload.
 */
export class HandlerQueue {
	readonly #parts: HandlerQueueParts;
	/** Running and waiting, oldest first. */
	readonly #entries = new Set<Entry>();

	constructor(parts: HandlerQueueParts) {
		this.#parts = parts;
	}

	/** Resolves when the call finishes or is dropped. */
	addMessage(handler: EventHandler, event: MessageEvent): Promise<Outcome> {
		const isQuery = event.type === 'query';
		const lanes = [isQuery ? `query ${handler.events}=${handler.command}` : laneOf(handler)];
		const { promise, resolve } = Promise.withResolvers<Outcome>();
		if (this.#waitingIn(lanes).filter((entry) => !isBatch(entry)).length < HANDLER_LIMITS.waiting) {
			const run = (): Promise<void> => this.#call({ handler, event }).then(resolve);
			this.#add({ lanes, concurrency: isQuery ? HANDLER_LIMITS.running : 1, run });
		} else {
			const outcome: Outcome = { result: 'dropped', reason: `${HANDLER_LIMITS.waiting} calls are already queued` };
			this.#parts.ended({ handler, event }, outcome);
			resolve(outcome);
		}
		return promise;
	}

	/** The handlers run one after another. The event is never dropped. */
	addMember(handlers: readonly EventHandler[], type: MemberEvent['type'], member: Member): void {
		if (handlers.length === 0) return;
		const lanes = [MEMBER_LANE, ...handlers.map(laneOf)];
		const kind = JSON.stringify([type, lanes]);
		const subjects = [member.name, formatAddress(member.address)];
		const id = subjects.join(' ');
		const batch: Batch = this.#batchToJoin(lanes, kind, subjects, id) ?? {
			lanes,
			concurrency: 1,
			kind,
			members: new Map(),
			subjects: new Set(),
			run: async () => {
				const event = { type, members: [...batch.members.values()] };
				for (const handler of handlers) await this.#call({ handler, event });
			},
		};
		batch.members.delete(id);
		batch.members.set(id, member);
		for (const subject of subjects) batch.subjects.add(subject);
		this.#add(batch);
	}

	/** Resolves when no call is running or queued. */
	async idle(): Promise<void> {
		while (this.#entries.size > 0) await Promise.all(Array.from(this.#entries, ({ running }) => running));
	}

	/**
	 * Normally only the last entry qualifies. In a full queue, an event replaces its earlier occurrences and may overtake
	 * those of unrelated members, so that flapping members cannot make the queue grow.
	 */
	#batchToJoin(lanes: readonly string[], kind: string, subjects: readonly string[], id: string): Batch | undefined {
		const waiting = this.#waitingIn(lanes);
		const batches = waiting.filter(isBatch);
		if (batches.length < HANDLER_LIMITS.waiting)
			return batches.find((batch) => batch === waiting.at(-1) && batch.kind === kind);
		for (const batch of batches) {
			if (batch.kind === kind) batch.members.delete(id);
			if (batch.members.size === 0) this.#entries.delete(batch);
		}
		const nearest = batches.findLast(
			(batch) => batch.members.size > 0 && (batch.kind === kind || subjects.some((each) => batch.subjects.has(each))),
		);
		return nearest?.kind === kind ? nearest : undefined;
	}

	#waitingIn(lanes: readonly string[]): readonly Entry[] {
		return [...this.#entries].filter((entry) => !entry.running && entry.lanes.some((lane) => lanes.includes(lane)));
	}

	#add(entry: Entry): void {
		this.#entries.add(entry);
		this.#startNext();
	}

	#startNext(): void {
		const ahead = new Map<string, number>();
		for (const entry of this.#entries) {
			if (entry.lanes.every((lane) => (ahead.get(lane) ?? 0) < entry.concurrency)) entry.running ??= this.#run(entry);
			for (const lane of entry.lanes) ahead.set(lane, (ahead.get(lane) ?? 0) + 1);
		}
	}

	async #run(entry: Entry): Promise<void> {
		await entry.run();
		this.#entries.delete(entry);
		this.#startNext();
	}

	async #call(call: Call): Promise<Outcome> {
		const outcome = await this.#parts.run(call);
		this.#parts.ended(call, outcome);
		return outcome;
	}
}

function laneOf({ command }: EventHandler): string {
	return `command ${command}`;
}

function isBatch(entry: Entry): entry is Batch {
	return 'members' in entry;
}
