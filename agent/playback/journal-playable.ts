// Makes the journal of one node playable in the dashboard.

import { CliError } from '../cli/errors.ts';
import { type Journal, JournalPlayer } from './journal-player.ts';
import { isVerdict, Marks } from './marks.ts';
import { closeSeconds, type Pass, type Playable } from './playable.ts';
import { withSilentSuspects } from './silent-suspects.ts';

/** Steps per batch, chosen so that a batch takes a few milliseconds. */
const BATCH_STEPS = 200;

/**
 * Replays the whole journal once, to verify it and to collect its marks.
 * @throws {CliError} if the file is not a journal, or is damaged or empty.
 */
export function journalPlayable(journal: Journal): Playable {
	const player = new JournalPlayer(journal);
	const marks = new Marks();
	for (let events = player.step(); events; events = player.step()) {
		for (const event of events) marks.note(event, player.elapsedAt(event.at));
	}
	if (!player.hasStarted) throw new CliError('the journal ends before its node started', { code: 'DAMAGED' });
	const { name } = player.source.config;
	return {
		origin: 'replayed',
		title: `Recorded by ${name}`,
		durationMs: player.elapsedMs,
		nodes: [name],
		marks: marks.list,
		marksDropped: marks.dropped,
		begin: () => new JournalPass(withSilentSuspects(journal)),
	};
}

class JournalPass implements Pass {
	ended = false;
	readonly #player: JournalPlayer;
	readonly #node: string;
	#verdicts = 0;

	constructor(journal: Journal) {
		this.#player = new JournalPlayer(journal);
		this.#node = this.#player.source.config.name;
		this.#step();
	}

	get elapsedMs(): number {
		return this.#player.elapsedMs;
	}

	follows(node: string): boolean {
		return node === this.#node;
	}

	advance(untilMs: number): void {
		// Stops at each state change, so that the user can step through them.
		const verdicts = this.#verdicts;
		for (let steps = 0; steps < BATCH_STEPS && this.#verdicts === verdicts; steps++) {
			if (this.ended || this.elapsedMs >= untilMs) return;
			this.#step();
		}
	}

	source(node: string): JournalPlayer['source'] | undefined {
		return node === this.#node ? this.#player.source : undefined;
	}

	down(): undefined {
		return undefined;
	}

	verdicts(node: string): number {
		return node === this.#node ? this.#verdicts : 0;
	}

	differing(): [] {
		return [];
	}

	#step(): void {
		const events = this.#player.step();
		if (!events) this.ended = true;
		for (const event of events ?? []) if (isVerdict(event)) this.#verdicts++;
		closeSeconds(this.#player.source);
	}
}
