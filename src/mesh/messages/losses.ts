// Reports lost messages to the user: as warnings at a limited rate, in the status, and by the event `missed`.

import { plural, type WarningCode } from '../../base/index.ts';
import type { MessagesStatus } from '../../status/index.ts';
import type { Scope } from '../runtime/scope.ts';
import type { MissedEvents } from './missed-events.ts';

type LastLoss = NonNullable<MessagesStatus['lastLoss']>;
/** `left`: `leave` timed out. The status shows it as `expired`. */
export type LossReason = LastLoss['reason'] | 'left';

export interface Loss extends Omit<LastLoss, 'at' | 'reason'> {
	readonly reason: LossReason;
	/** 1 if absent. 0 if it is not known. */
	readonly count?: number;
	/** Whether `topic` is only that of the last message. */
	readonly isMixed?: boolean;
	/** Whether all members may be reporting such a loss, each after a delay. */
	readonly isStaggered?: boolean;
	readonly isReply?: boolean;
	/** Replaces the usual text for the reason. */
	readonly because?: string;
}

/** In this time, one member and topic cause one warning, and all together only a few. The rest is summed up after it. */
const WINDOW_MS = 10_000;
const WARNINGS_PER_WINDOW = 8;

const BECAUSE: Readonly<Record<Loss['direction'], Record<LossReason, string>>> = {
	outgoing: {
		'queue-full': 'the send queue was full; await publish and send',
		expired: 'no acknowledgement came for 5 s',
		'stalled-topic': 'its subscribers there do not finish',
		dead: 'that member was declared dead',
		left: 'no acknowledgement came before this node left; await publish and send, or raise leaveTimeoutMs',
	},
	incoming: {
		'queue-full': "the sender's queue was full",
		expired: 'the sender got no acknowledgement for 5 s',
		'stalled-topic': 'its subscribers do not finish',
		dead: 'the sender had declared this node dead',
		left: 'the sender left before it got an acknowledgement',
	},
};

export class Losses {
	/** One-way messages that this node has missed. */
	missed = 0;
	last: LastLoss | null = null;
	readonly #scope: Scope;
	readonly #events: MissedEvents;
	/** The subjects of the warnings in this window. */
	readonly #warned = new Set<string>();
	#unwarned: { count: number; last: Loss } | undefined;

	constructor(scope: Scope, events: MissedEvents) {
		this.#scope = scope;
		this.#events = events;
	}

	add(loss: Loss): void {
		const { direction, member, topic, reason, count = 1 } = loss;
		const at = this.#scope.runtime.clock.now();
		this.last = { at, direction, member, topic, reason: reason === 'left' ? 'expired' : reason };
		if (direction === 'incoming') {
			this.missed += count;
			this.#events.emit(member ?? undefined, loss.isMixed ? undefined : (topic ?? undefined), loss.isStaggered);
		}
		if (this.#mayWarn(`${direction} ${member} ${topic}`)) this.#scope.warn('MESH_MESSAGES_DROPPED', lossText(loss));
		else this.#unwarned = { count: (this.#unwarned?.count ?? 0) + Math.max(count, 1), last: loss };
	}

	/** Emits another warning about messages within the same limit. Returns false if the limit suppresses it. */
	warn(code: WarningCode, message: string): boolean {
		if (!this.#mayWarn(message)) return false;
		this.#scope.warn(code, message);
		return true;
	}

	#mayWarn(subject: string): boolean {
		const warned = this.#warned;
		if (warned.has(subject) || warned.size === WARNINGS_PER_WINDOW) return false;
		warned.add(subject);
		if (warned.size === 1) this.#scope.after(WINDOW_MS, this.#endWindow, this.#endWindow);
		return true;
	}

	readonly #endWindow = (): void => {
		const unwarned = this.#unwarned;
		this.#warned.clear();
		this.#unwarned = undefined;
		if (unwarned === undefined) return;
		const total = plural(unwarned.count, 'more message was', 'more messages were');
		this.#scope.warn('MESH_MESSAGES_DROPPED', `${total} lost within 10 s. Most recently, ${lossText(unwarned.last)}`);
	};
}

function lossText({ direction, member, topic, reason, count = 1, isReply, because }: Loss): string {
	const what = isReply ? 'a reply' : count === 1 ? 'a message' : count === 0 ? 'messages' : plural(count, 'message');
	const peer = member === null ? '' : ` ${direction === 'outgoing' ? 'to' : 'from'} ${member}`;
	const named = JSON.stringify(topic);
	const subject = topic === null ? '' : count === 1 ? ` for ${named}` : `, the last for ${named},`;
	return `${what}${peer}${subject} ${count === 1 ? 'was' : 'were'} dropped, because ${because ?? BECAUSE[direction][reason]}`;
}
