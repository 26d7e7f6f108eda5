// Playback controls: play at a speed, seek, step to the next state change, change the node whose view is shown.

import { setImmediate as nextTurn, setTimeout as wait } from 'node:timers/promises';
import {
	type LivePlayback,
	PLAYBACK_SPEEDS,
	type PlaybackCommand,
	type PlaybackDocument,
	type StatusSource,
} from '../../src/status/index.ts';
import type { Pass, Playable } from './playable.ts';

/** Interval at which playback advances. */
const BEAT_MS = 40;
/** Time slice of a long seek, so that the server can still answer viewers. */
const SLICE_MS = 12;
/** If the replay is slower than the playback speed, it falls behind by at most this time. */
const LAG_MAX_MS = 1_000;

export interface TransportOptions {
	/** Start position. Default: shortly before the first state change. */
	readonly startMs?: number;
	readonly speed?: number;
}

/** The current seek or step. */
type Goal =
	| { readonly type: 'seek'; readonly toMs: number }
	| { readonly type: 'step'; readonly node: string; readonly after: number };

const BEFORE_FIRST_MS = 2_000;

export class Transport {
	readonly document: Omit<PlaybackDocument, 'schema'>;
	readonly #playable: Playable;
	readonly #abort = new AbortController();
	#pass: Pass;
	#seenFrom: string;
	#everyone = false;
	#playing = false;
	#speed: number;
	#goal: Goal | undefined;
	/** The target of the last seek, until playback moves on. The replay stops at its first step that is not earlier. */
	#soughtMs: number | undefined;
	/** Position and wall-clock time at which playing started. */
	#anchor: { readonly positionMs: number; readonly wallMs: number } = { positionMs: 0, wallMs: 0 };
	#running: Promise<void> | undefined;
	#broken: unknown;

	constructor(playable: Playable, { startMs, speed = PLAYBACK_SPEEDS.least }: TransportOptions = {}) {
		const { begin: _, ...document } = playable;
		this.#playable = playable;
		this.#speed = speed;
		this.#seenFrom = playable.nodes[0] ?? '';
		this.#pass = playable.begin(this.#seenFrom);
		this.document = { ...document, beganAt: this.source.wallMs(this.source.now()) - this.#pass.elapsedMs };
		const first = playable.marks[0]?.atMs;
		const toMs = startMs ?? (first === undefined ? playable.durationMs : Math.max(0, first - BEFORE_FIRST_MS));
		this.#go({ type: 'seek', toMs });
	}

	/** The state of the selected node, or of the first node if the selected one has not started yet. */
	get source(): StatusSource {
		const source = this.#pass.source(this.#shown) ?? this.#pass.source(this.#playable.nodes[0] ?? '');
		if (!source) throw new Error(`no view of ${this.#seenFrom}`);
		return source;
	}

	get state(): LivePlayback {
		const seenFrom = this.#shown;
		const down = this.#pass.down(seenFrom);
		return {
			positionMs: Math.min(this.#positionMs, this.#playable.durationMs),
			durationMs: this.#playable.durationMs,
			playing: this.#playing,
			speed: this.#speed,
			seeking: this.#goal !== undefined,
			seenFrom,
			everyone: this.#everyone,
			...(down && { down }),
			differing: this.#everyone ? this.#pass.differing() : [],
		};
	}

	/** Rejects if the replay fails; resolves when closed. */
	get done(): Promise<void> {
		return new Promise((resolve, reject) => {
			const settle = (): void => (this.#broken === undefined ? resolve() : reject(this.#broken));
			if (this.#abort.signal.aborted) settle();
			else this.#abort.signal.addEventListener('abort', settle, { once: true });
		});
	}

	/** @throws {RangeError} for an invalid value; then nothing changes. */
	command(command: PlaybackCommand): void {
		check(command, this.#playable);
		const { play, speed, seekMs, step, seenFrom, everyone } = command;
		if (everyone !== undefined) this.#everyone = everyone;
		if (speed !== undefined) this.#speed = speed;
		if (seenFrom !== undefined) this.#selectView(seenFrom);
		if (play !== undefined) this.#playing = play;
		if (step) {
			this.#playing = false;
			this.#go({ type: 'step', node: this.#shown, after: this.#pass.verdicts(this.#shown) });
		} else if (seekMs !== undefined) this.#go({ type: 'seek', toMs: seekMs });
		// Playing at the end restarts from the beginning.
		else if (play && this.#pass.ended && !this.#goal) this.#go({ type: 'seek', toMs: 0 });
		this.#anchorHere();
		this.#wake();
	}

	async close(): Promise<void> {
		this.#abort.abort();
		await this.#running;
	}

	get #positionMs(): number {
		return this.#soughtMs ?? this.#pass.elapsedMs;
	}

	/** With `everyone`, a running node stands in for one that is down. */
	get #shown(): string {
		const runs = (node: string): boolean => !this.#pass.down(node);
		if (!this.#everyone || runs(this.#seenFrom)) return this.#seenFrom;
		return this.#playable.nodes.find(runs) ?? this.#seenFrom;
	}

	#selectView(seenFrom: string): void {
		this.#seenFrom = seenFrom;
		if (this.#pass.follows(seenFrom)) return;
		const toMs = this.#positionMs;
		this.#pass = this.#playable.begin(seenFrom);
		this.#go({ type: 'seek', toMs });
	}

	#go(goal: Goal): void {
		if (goal.type === 'seek' && goal.toMs < this.#pass.elapsedMs) this.#pass = this.#playable.begin(this.#seenFrom);
		this.#goal = goal;
		this.#soughtMs = goal.type === 'seek' ? goal.toMs : undefined;
		this.#wake();
	}

	#anchorHere(): void {
		this.#anchor = { positionMs: this.#pass.elapsedMs, wallMs: performance.now() };
	}

	#wake(): void {
		if (this.#running || this.#abort.signal.aborted) return;
		this.#running = this.#run()
			.catch((error: unknown) => {
				this.#broken = error;
				this.#abort.abort();
			})
			.finally(() => {
				this.#running = undefined;
			});
	}

	async #run(): Promise<void> {
		while (!this.#abort.signal.aborted && (this.#goal || this.#playing)) {
			const behind = this.#work();
			if (behind) await nextTurn();
			else await wait(BEAT_MS, undefined, { signal: this.#abort.signal }).catch(() => undefined);
		}
	}

	/** Processes one time slice; returns whether to continue immediately. */
	#work(): boolean {
		const endsAt = performance.now() + SLICE_MS;
		do {
			if (this.#goal ? this.#reached(this.#goal) : this.#pass.elapsedMs >= this.#dueMs()) break;
			this.#pass.advance(this.#goal ? untilOf(this.#goal) : this.#dueMs());
		} while (!this.#pass.ended && performance.now() < endsAt);
		const goal = this.#goal;
		if (goal && (this.#pass.ended || this.#reached(goal))) {
			this.#goal = undefined;
			this.#anchorHere();
		}
		if (this.#playing && !this.#goal) this.#soughtMs = undefined;
		if (this.#pass.ended && !this.#goal) this.#playing = false;
		if (this.#goal) return true;
		const lagMs = (this.#dueMs() - this.#pass.elapsedMs) / this.#speed;
		if (lagMs > LAG_MAX_MS) this.#anchorHere();
		return this.#playing && lagMs > 0;
	}

	#reached(goal: Goal): boolean {
		if (goal.type === 'seek') return this.#pass.elapsedMs >= goal.toMs;
		return this.#pass.verdicts(goal.node) > goal.after;
	}

	/** The position that playback should have reached. */
	#dueMs(): number {
		const { positionMs, wallMs } = this.#anchor;
		return positionMs + (performance.now() - wallMs) * this.#speed;
	}
}

function untilOf(goal: Goal): number {
	return goal.type === 'seek' ? goal.toMs : Number.POSITIVE_INFINITY;
}

function check({ play, speed, seekMs, step, seenFrom, everyone }: PlaybackCommand, playable: Playable): void {
	for (const [name, flag] of Object.entries({ play, step, everyone })) {
		if (flag !== undefined && typeof flag !== 'boolean') throw new RangeError(`${name}: must be true or false`);
	}
	const { least, most } = PLAYBACK_SPEEDS;
	if (speed !== undefined && !(typeof speed === 'number' && speed >= least && speed <= most))
		throw new RangeError(`speed: must be a number from ${least} to ${most}`);
	if (seekMs !== undefined && !(typeof seekMs === 'number' && seekMs >= 0 && seekMs <= playable.durationMs))
		throw new RangeError(`seekMs: must be a number from 0 to ${playable.durationMs}`);
	if (seenFrom !== undefined && !playable.nodes.includes(seenFrom))
		throw new RangeError(`seenFrom: must be a node of this recording, for example ${playable.nodes[0]}`);
}
