// The deadlines of a probe, restated independently of the protocol code (X24: distance, X25: busy members).

import type { Config } from '../../swim/index.ts';

/** What the duration of a failed probe depends on. */
export interface ProbeConditions {
	/** The prober's local health at the start. */
	readonly health: number;
	/** An upper bound for the round trips that the prober has measured. */
	readonly rttMs: number;
	readonly stream: 'accepted' | 'refused' | undefined;
}

/** The longest wait for an ack or a refutation. */
export function responseMs({ ackTimeoutMs }: Config, rttMs: number): number {
	return Math.max(ackTimeoutMs, 1.5 * Math.min(rttMs, 10 * ackTimeoutMs));
}

/** The longest time from a probe's first ping to its failure, if the prober's timers are on time. */
export function probeMs(config: Config, { health, rttMs, stream }: ProbeConditions): number {
	const { ackTimeoutMs, protocolPeriodMs } = config;
	const helpersMs = 2.75 * Math.min(rttMs, 10 * ackTimeoutMs);
	const periods = Math.max(health + 1, stream === 'accepted' ? 3 : 1);
	const indirectMs = Math.max(periods * protocolPeriodMs - ackTimeoutMs, helpersMs);
	// After a refusal, the helpers are asked a second time.
	return responseMs(config, rttMs) + indirectMs + (stream === 'refused' ? helpersMs : 0);
}

/** The longest time that a probe takes to fail, at the worst local health and with distances up to `rttMs`. */
export function longestProbeMs(config: Config, rttMs: number): number {
	const streams = ['accepted', 'refused'] as const;
	return Math.max(...streams.map((stream) => probeMs(config, { health: config.awarenessMax, rttMs, stream })));
}
