// Deduplicates direct messages by their sequence numbers.

/** Size of the deduplication window. Older numbers are rejected, because they may be duplicates. */
const WINDOW = 4_096;

export type Hearing = 'new' | 'repeated' | 'too-old';

/** The last messages of one process. */
interface Life {
	readonly id: number;
	latest: number;
	/** A bit for each number of the window. */
	readonly heard: Uint32Array;
}

function note(life: Life, number: number): Hearing {
	const { latest, heard } = life;
	// Numbers wrap around, so only their distance counts.
	const ahead = (number - latest) | 0;
	if (ahead <= -WINDOW) return 'too-old';
	if (ahead >= WINDOW) heard.fill(0);
	else for (let passed = 1; passed <= ahead; passed++) forget(life, latest + passed);
	if (ahead > 0) life.latest = number;
	const [word, bit] = placeOf(number);
	if ((heard[word]! & bit) !== 0) return 'repeated';
	heard[word]! |= bit;
	return 'new';
}

function forget({ heard }: Life, number: number): void {
	const [word, bit] = placeOf(number);
	heard[word]! &= ~bit;
}

function placeOf(number: number): readonly [word: number, bit: number] {
	const place = (number >>> 0) % WINDOW;
	return [place >>> 5, 1 << (place & 31)];
}

export class HeardMessages {
	/** For each sender, its current process and the previous one, whose messages may still arrive late. */
	private readonly lives = new Map<string, readonly Life[]>();

	/** Records a message. `life` distinguishes processes with the same name. */
	note(sender: string, life: number, number: number): Hearing {
		const lives = this.lives.get(sender) ?? [];
		const known = lives.find(({ id }) => id === life);
		if (known) return note(known, number);
		const begun = { id: life, latest: number - 1, heard: new Uint32Array(WINDOW / 32) };
		this.lives.set(sender, [begun, ...lives.slice(0, 1)]);
		return note(begun, number);
	}

	/** Drops the deduplication state of former members. */
	keep(isKnown: (sender: string) => boolean): void {
		for (const sender of this.lives.keys()) if (!isKnown(sender)) this.lives.delete(sender);
	}
}
