// Pings a process whose record outranks this node's: it may be a dead predecessor whose incarnation was ahead of the clock.

import { sameAddress } from '../address.ts';
import type { Ack } from '../message.ts';
import type { Context } from '../state/context.ts';
import type { Identity } from '../state/identity.ts';
import { Timer } from '../state/timers.ts';

/** Number of pings, one per protocol period. */
const PINGS = 5;
/** Two live processes that cannot reach each other would otherwise take the name in turns forever. */
const TAKEOVERS_MAX = 3;

type Done = (rival: Identity, incarnation: number, isAlive: boolean) => void;

interface Check {
	readonly rival: Identity;
	readonly incarnation: number;
	readonly seqNo: number;
	pings: number;
}

export class RivalCheck {
	readonly #context: Context;
	readonly #done: Done;
	#check: Check | undefined;
	#takeovers = 0;

	constructor(context: Context, done: Done) {
		this.#context = context;
		this.#done = done;
	}

	/** Whether the name conflict is still undecided. */
	get isPending(): boolean {
		return this.#check !== undefined;
	}

	/** Starts a check, unless one with the same or a higher incarnation is in progress. */
	start(rival: Identity, incarnation: number): void {
		const check = this.#check;
		if (check && incarnation <= check.incarnation) return;
		if (this.#takeovers >= TAKEOVERS_MAX) this.#done(rival, incarnation, true);
		else if (check && sameAddress(check.rival.address, rival.address)) this.#check = { ...check, rival, incarnation };
		else {
			this.#check = { rival, incarnation, seqNo: this.#context.nextSeqNo(), pings: 0 };
			this.tick();
		}
	}

	/** Called by the rival timer. The ping names its target, so an unrelated member at that address does not ack it. */
	tick(): void {
		const context = this.#context;
		const check = this.#check;
		if (!check) return;
		if (check.pings++ === PINGS) {
			this.#takeovers++;
			this.#end(check, false);
			return;
		}
		const packet = context.codec.packet();
		packet.ping(check.seqNo, context.nameBytes, undefined, context.sourceFor(check.rival));
		context.counters.pingsSent++;
		context.outbox.send(check.rival.address, packet.finish({ crc: false }), 'sync');
		context.timers.set(Timer.rival, context.now + context.config.protocolPeriodMs);
	}

	/** Returns whether the ack belongs to the check. */
	ack({ seqNo }: Ack): boolean {
		if (this.#check?.seqNo !== seqNo) return false;
		this.#end(this.#check, true);
		return true;
	}

	#end({ rival, incarnation }: Check, isAlive: boolean): void {
		this.#check = undefined;
		this.#context.timers.clear(Timer.rival);
		this.#done(rival, incarnation, isAlive);
	}
}
