// The machine's only source of randomness, so that a seed reproduces a run.

/** A random number generator. */
export interface Random {
	/** A uniformly distributed unsigned 32-bit integer. */
	uint32(): number;
}

/** A whole number in [0, below). `below` is at most 2³². */
export function randomBelow(random: Random, below: number): number {
	return Math.floor((random.uint32() / 0x1_0000_0000) * below);
}

/** Fisher-Yates, in place. */
export function shuffle<Item>(
	random: Random,
	items: { [index: number]: Item; readonly length: number },
	length: number,
): void {
	for (let i = length - 1; i > 0; i--) {
		const j = randomBelow(random, i + 1);
		const other = items[j] as Item;
		items[j] = items[i] as Item;
		items[i] = other;
	}
}

/** xoshiro128** seeded by splitmix32, for tests and simulations. Not for cryptographic keys. */
export function seededRandom(seed: number): Random {
	return new Xoshiro(seed);
}

class Xoshiro implements Random {
	#a: number;
	#b: number;
	#c: number;
	#d: number;

	constructor(seed: number) {
		let mix = seed >>> 0;
		const splitmix = (): number => {
			mix = (mix + 0x9e3779b9) | 0;
			let z = mix;
			z = Math.imul(z ^ (z >>> 16), 0x21f0aaad);
			z = Math.imul(z ^ (z >>> 15), 0x735a2d97);
			return z ^ (z >>> 15);
		};
		this.#a = splitmix();
		this.#b = splitmix();
		this.#c = splitmix();
		this.#d = splitmix();
	}

	uint32(): number {
		const a = this.#a;
		const b = this.#b;
		const c = this.#c ^ a;
		const d = this.#d ^ b;
		this.#a = a ^ d;
		this.#b = b ^ c;
		this.#c = c ^ (b << 9);
		this.#d = rotate(d, 11);
		return Math.imul(rotate(Math.imul(b, 5), 7), 9) >>> 0;
	}
}

function rotate(x: number, k: number): number {
	return (x << k) | (x >>> (32 - k));
}
