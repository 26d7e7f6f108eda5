// Deduplicates direct messages by their sequence numbers.

/** Size of the deduplication window. Older numbers are rejected, because they may be duplicates. */
export const WINDOW = 4_096;

export type Novelty = 'new' | 'repeated' | 'too-old';

/** The last messages of one process. */
interface ProcessWindow {
	readonly id: number;
	latest: number;
	/** A bit for each number of the window. */
	readonly seen: Uint32Array;
}

function note(window: ProcessWindow, number: number): Novelty {
	const { latest, seen } = window;
	// Numbers wrap around, so only their distance counts.
	const ahead = (number - latest) | 0;
	if (ahead <= -WINDOW) return 'too-old';
	if (ahead >= WINDOW) seen.fill(0);
	else for (let passed = 1; passed <= ahead; passed++) forget(window, latest + passed);
	if (ahead > 0) window.latest = number;
	const [word, bit] = placeOf(number);
	if ((seen[word]! & bit) !== 0) return 'repeated';
	seen[word]! |= bit;
	return 'new';
}

function forget({ seen }: ProcessWindow, number: number): void {
	const [word, bit] = placeOf(number);
	seen[word]! &= ~bit;
}

function placeOf(number: number): readonly [word: number, bit: number] {
	const place = (number >>> 0) % WINDOW;
	return [place >>> 5, 1 << (place & 31)];
}

export class Deduplicator {
	/** For each sender, its current process and the previous one, whose messages may still arrive late. */
	readonly #windows = new Map<string, readonly ProcessWindow[]>();

	/** Records a message. `life` distinguishes processes with the same name. */
	note(sender: string, processId: number, number: number): Novelty {
		const windows = this.#windows.get(sender) ?? [];
		const known = windows.find(({ id }) => id === processId);
		if (known) return note(known, number);
		const begun = { id: processId, latest: number - 1, seen: new Uint32Array(WINDOW / 32) };
		this.#windows.set(sender, [begun, ...windows.slice(0, 1)]);
		return note(begun, number);
	}

	/** Drops the deduplication state of former members. */
	keep(isKnown: (sender: string) => boolean): void {
		for (const sender of this.#windows.keys()) if (!isKnown(sender)) this.#windows.delete(sender);
	}
}
