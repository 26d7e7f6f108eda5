// Field names packed into 32-bit words, so that a name is compared in at most three steps.

/** First word, last word, and the word between them. */
const WORDS = 3;
const SHORTEST = 4;
const LONGEST = 12;
/** Sentinel length for names that cannot be packed. It exceeds any input, which forces a bytewise comparison. */
const NEVER = 0x7fff_ffff;

/**
 * The field names of one message (made by `fieldNames`) for `MsgpackReader.field`. Names of up to 12 encoded bytes
 * are covered by their first, last and second word, which may overlap. This makes decoding a packet with five updates
 * about a sixth faster.
 */
export class PackedNames {
	readonly names: readonly Uint8Array[];
	readonly #lengths: Int32Array;
	readonly #words: Int32Array;

	constructor(names: readonly Uint8Array[]) {
		this.names = names;
		this.#lengths = Int32Array.from(names, ({ length }) => (length < SHORTEST || length > LONGEST ? NEVER : length));
		this.#words = Int32Array.from(
			names.flatMap((name) => [word(name, 0), word(name, name.length - 4), name.length > 8 ? word(name, 4) : 0]),
		);
	}

	/** The length of name `index` if it is at position `at`, otherwise 0. */
	match(index: number, bytes: Uint8Array, at: number, end: number): number {
		if (index >= this.#lengths.length) return 0;
		const length = this.#lengths[index] as number;
		if (length > end - at) return 0;
		const words = this.#words;
		const first = WORDS * index;
		return word(bytes, at) === words[first] &&
			word(bytes, at + length - 4) === words[first + 1] &&
			(length <= 8 || word(bytes, at + 4) === words[first + 2])
			? length
			: 0;
	}
}

function word(bytes: Uint8Array, at: number): number {
	return (
		(bytes[at] as number) |
		((bytes[at + 1] as number) << 8) |
		((bytes[at + 2] as number) << 16) |
		((bytes[at + 3] as number) << 24)
	);
}
