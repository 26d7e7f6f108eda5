// Estimates the packet loss of this node's own link from its probes, and that of others from their replies (X32: degraded members).

import type { Instant } from '../member.ts';
import type { Context } from '../state/context.ts';
import type { Slot } from '../state/member-table.ts';
import type { Probe } from './running-probe.ts';

/** Probes and replies count for this many periods. */
const WINDOW_PERIODS = 50;
/**
 * If a node has received no ping for this many periods, it is cut off rather than losing some packets. Its missed
 * probes then do not count as packet loss, because suspicions deal with that case.
 */
const SILENT_PERIODS = 5;
/**
 * If all links lose packets, no node should be marked as degraded. A node's own loss must therefore last for this many
 * periods, by which time the replies of other members show their loss too.
 */
const LASTING_PERIODS = 20;
const REPLIES_KEPT = 5;

interface Miss {
	readonly at: Instant;
	readonly slot: Slot;
	/** How long the probe kept the next one waiting: with poor local health, there are fewer probes. */
	readonly periods: number;
}

export class PacketLoss {
	/** The percentage of recent probes whose first ping got no direct ack, without those of the worst member. */
	own = 0;
	readonly #context: Context;
	#misses: readonly Miss[] = [];
	#replies: readonly { readonly at: Instant; readonly percent: number }[] = [];
	#pingsReceived = 0;
	#pingedAt: Instant = Number.NEGATIVE_INFINITY;

	constructor(context: Context) {
		this.#context = context;
	}

	/** The highest of the latest percentages that others have replied with; 0 if no reply gets through. */
	get ofOthers(): number {
		return Math.max(0, ...this.#recent(this.#replies).map(({ percent }) => percent));
	}

	get isLasting(): boolean {
		const { now, config } = this.#context;
		return now - (this.#misses[0]?.at ?? now) >= LASTING_PERIODS * config.protocolPeriodMs;
	}

	replied(percent: number): void {
		this.#replies = [...this.#replies, { at: this.#context.now, percent }].slice(-REPLIES_KEPT);
	}

	/** Records a probe that has ended without a direct ack of its first ping. */
	missed({ slot, startedAt }: Probe): void {
		const { now, config, awareness, table } = this.#context;
		this.#notePings();
		// A member that has not answered a roll call can still be alive in the table, although its host has probably
		// failed. A missed probe of it says nothing about this node's link (X36: roll calls).
		if (table.isSilent(slot)) return;
		if (now - this.#pingedAt > SILENT_PERIODS * config.protocolPeriodMs) return;
		const tookMs = Math.min(now - startedAt, awareness.scale(config.protocolPeriodMs));
		this.#misses = [...this.#misses, { at: now, slot, periods: Math.max(1, tookMs / config.protocolPeriodMs) }];
		this.update();
	}

	/** Called in each period. */
	update(): void {
		const { table } = this.#context;
		this.#notePings();
		if (this.#misses.length === 0) return;
		this.#misses = this.#recent(this.#misses);
		const byMember = new Map<Slot, number>();
		for (const { slot, periods } of this.#misses)
			if (table.isAlive(slot)) byMember.set(slot, (byMember.get(slot) ?? 0) + periods);
		// If the misses come from one member, the fault is probably that member's, and not in this node's link. So the
		// member with the most misses is left out.
		const [, ...others] = [...byMember.values()].sort((a, b) => b - a);
		const missed = others.reduce((sum, periods) => sum + periods, 0);
		const peers = table.live - 1;
		this.own = peers < 2 ? 0 : Math.min(100, Math.round((100 * missed * peers) / (peers - 1) / WINDOW_PERIODS));
	}

	#notePings(): void {
		const { counters, now } = this.#context;
		if (counters.pingsReceived > this.#pingsReceived) this.#pingedAt = now;
		this.#pingsReceived = counters.pingsReceived;
	}

	#recent<T extends { readonly at: Instant }>(samples: readonly T[]): T[] {
		const { now, config } = this.#context;
		return samples.filter(({ at }) => now - at < WINDOW_PERIODS * config.protocolPeriodMs);
	}
}
