// Marks this node as degraded while it loses far more packets than others, and spreads all such marks (X32: degraded members).

import type { PacketWriter } from '../codec.ts';
import type { Instant } from '../member.ts';
import type { DegradedMark, LossReport } from '../message.ts';
import type { Context } from '../state/context.ts';
import type { Identity } from '../state/identity.ts';
import { NO_SLOT, type Slot } from '../state/member-table.ts';
import { supports } from '../versions.ts';
import { PacketLoss } from './packet-loss.ts';
import type { Probe } from './running-probe.ts';

/**
 * A node is degraded if it misses at least `DEGRADED_PERCENT` of its probes, plus `TIMES_OTHERS` times the percentage
 * that other members report. If they report 10 %, for example, the threshold is 45 %.
 */
const DEGRADED_PERCENT = 25;
const TIMES_OTHERS = 2;
const MARK_MS = 30_000;
/** Marks are ignored while more than one in this many members have one: the rest could not take their load. */
const MEMBERS_PER_MARK = 3;
/** The bytes that the marks in one report may take. That is enough for one mark with the longest member name. */
const MARKS_BYTES = 300;
const MARK_HEAD_BYTES = 11;
/** Room for the ping that follows a report, with the longest name. */
const PING_BYTES = 300;

interface Mark {
	readonly processId: number;
	readonly serial: number;
	readonly until: Instant;
}

/** Marks expire by themselves and are no part of a member's record, so they change neither incarnations nor digests. */
export class Degradation {
	readonly #context: Context;
	readonly #loss: PacketLoss;
	/** Includes marks that have recently expired, so that a late copy does not renew them. */
	readonly #marks = new Map<Slot, Mark>();
	#serial = 0;
	/** Rotates the marks if they do not fit one report. */
	#reports = 0;

	constructor(context: Context) {
		this.#context = context;
		this.#loss = new PacketLoss(context);
	}

	/** Called in each period. */
	tick(): void {
		this.#loss.update();
		if (this.#marks.size > 0) this.#apply();
	}

	/** Called for a probe that has ended without a direct ack of its first ping. */
	missed(probe: Probe): void {
		const { self, selfIdentity, now, phase } = this.#context;
		const { processId } = selfIdentity;
		if (!this.#isOn || processId === undefined || phase !== 'running') return;
		this.#loss.missed(probe);
		const { own, ofOthers, isLasting } = this.#loss;
		if (!isLasting || own < DEGRADED_PERCENT + TIMES_OTHERS * ofOthers) return;
		this.#marks.set(self, { processId, serial: ++this.#serial, until: now + MARK_MS });
		this.#apply();
	}

	/** Adds a report in front of a ping, unless there is neither loss nor a mark. */
	report(packet: PacketWriter, target: Identity): void {
		if ((this.#loss.own === 0 && this.#marks.size === 0) || !supports(target, 'channels')) return;
		const marks = this.#marksToSend();
		if (this.#loss.own > 0 || marks.length > 0) this.#write(packet, false, marks, PING_BYTES);
	}

	/** Adds a report to the ack of a ping that came with one. */
	reply(packet: PacketWriter): void {
		if (this.#isOn) this.#write(packet, true, this.#marksToSend(), 0);
	}

	receive({ isReply, lossPercent, marks }: LossReport): void {
		const { table, self, now } = this.#context;
		if (!this.#isOn) return;
		if (isReply) this.#loss.replied(lossPercent);
		let hasChanged = false;
		for (const { name, processId, serial, remainingMs } of marks) {
			const slot = table.findName(name);
			if (slot === NO_SLOT || slot === self || table.identity(slot).processId !== processId) continue;
			const known = this.#marks.get(slot);
			if (known?.processId === processId && serial <= known.serial) continue;
			this.#marks.set(slot, { processId, serial, until: now + Math.min(remainingMs, MARK_MS) });
			hasChanged = true;
		}
		if (hasChanged) this.#apply();
	}

	get #isOn(): boolean {
		return supports(this.#context.selfIdentity, 'channels');
	}

	/** Updates which members the table lists as degraded. */
	#apply(): void {
		const { table, now } = this.#context;
		for (const [slot, { until }] of this.#marks) if (now > until + MARK_MS) this.#marks.delete(slot);
		const current = this.#current();
		const isMinority = current.length > 0 && current.length * MEMBERS_PER_MARK <= this.#countCapable();
		table.setDegraded(new Map(isMinority ? current.map(([slot, { processId }]) => [slot, processId]) : []));
	}

	/** The unexpired marks of live processes. */
	#current(): [Slot, Mark][] {
		const { table, now } = this.#context;
		return [...this.#marks].filter(
			([slot, { processId, until }]) =>
				until > now && table.isLive(slot) && table.identity(slot).processId === processId,
		);
	}

	/** The number of live members that could have a mark. */
	#countCapable(): number {
		const { table } = this.#context;
		let count = 0;
		for (let slot = 0; slot < table.slots; slot++)
			if (table.isLive(slot) && supports(table.identity(slot), 'channels')) count++;
		return count;
	}

	#marksToSend(): DegradedMark[] {
		const { table, now } = this.#context;
		const current = this.#current();
		const first = current.length > 1 ? this.#reports++ % current.length : 0;
		const marks: DegradedMark[] = [];
		let bytes = 0;
		for (const [slot, { processId, serial, until }] of [...current.slice(first), ...current.slice(0, first)]) {
			const name = table.identity(slot).nameBytes;
			bytes += MARK_HEAD_BYTES + name.length;
			if (bytes > MARKS_BYTES) break;
			marks.push({ name, processId, serial, remainingMs: Math.floor(until - now) });
		}
		return marks;
	}

	#write(packet: PacketWriter, isReply: boolean, marks: readonly DegradedMark[], reservedBytes: number): void {
		const encoded = this.#context.codec.lossReport({ isReply, lossPercent: this.#loss.own, marks });
		if (encoded.length + reservedBytes <= packet.room) packet.message(encoded);
	}
}
