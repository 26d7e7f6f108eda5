// Shows the progress of a simulation: one updated line on a terminal, a new line every ten seconds elsewhere.

import { durationText, plural } from '../../src/base/index.ts';
import type { SimProgress } from '../../src/sim/index.ts';
import { cut } from '../cli/table.ts';
import type { Terminal } from '../cli/terminal.ts';

const REWRITE_MS = 100;
const PLAIN_MS = 10_000;
/** Before this time, estimates are unreliable. */
const ESTIMATE_AFTER_MS = 3_000;
const BAR = 28;

/** Limits how often progress is shown. */
export class Ticker {
	readonly #terminal: Terminal;
	#shownAt: number;

	constructor(terminal: Terminal) {
		this.#terminal = terminal;
		// The updated line appears at once; plain lines start after the first interval.
		this.#shownAt = terminal.statusWidth === undefined ? performance.now() : Number.NEGATIVE_INFINITY;
	}

	get isDue(): boolean {
		const pauseMs = this.#terminal.statusWidth === undefined ? PLAIN_MS : REWRITE_MS;
		return performance.now() - this.#shownAt >= pauseMs;
	}

	show(line: string): void {
		this.#shownAt = performance.now();
		const { statusWidth } = this.#terminal;
		if (statusWidth === undefined) this.#terminal.note(line);
		else this.#terminal.status(cut(line, statusWidth - 1));
	}
}

/** Shows the progress of a run that starts now. `before`: the number of the run, if there are several. */
export function showingProgress(ticker: Ticker, before = ''): (progress: SimProgress) => void {
	const startedAt = performance.now();
	return (progress) => {
		if (ticker.isDue) ticker.show(before + progressLine(progress, performance.now() - startedAt));
	};
}

/** `wallMs`: real time since the start of the run. */
export function progressLine({ phase, now, until, packets, violations }: SimProgress, wallMs: number): string {
	const isSafety = phase === 'safety';
	const parts = [
		isSafety
			? `${durationText(now)} of ${durationText(until)}`
			: `${durationText(now)}, waiting until all members agree`,
		`${speedText(now, wallMs)}   ${packetsText(packets)}   ${plural(violations, 'violation')}`,
	];
	if (isSafety && wallMs > ESTIMATE_AFTER_MS && now > 0) {
		parts.push(`${durationText(((until - now) * wallMs) / now)} to go`);
	}
	return `${phase.padEnd(8)} ${bar(isSafety ? now / until : 1)}  ${parts.join('   ')}`;
}

export function bar(share: number): string {
	const full = Math.max(0, Math.min(BAR, Math.floor(share * BAR)));
	return '█'.repeat(full) + '░'.repeat(BAR - full);
}

/** Formats the simulation speed: `412x real time`. */
export function speedText(simulatedMs: number, wallMs: number): string {
	const speed = simulatedMs / Math.max(1, wallMs);
	return `${speed >= 10 ? Math.round(speed) : speed.toFixed(1)}x real time`;
}

/** Formats a packet count: `31.2 M packets`. */
export function packetsText(packets: number): string {
	return packets < 1_000_000 ? plural(packets, 'packet') : `${(packets / 1_000_000).toFixed(1)} M packets`;
}
