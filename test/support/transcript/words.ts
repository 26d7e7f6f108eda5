// Parses and validates the arguments of script commands: names, durations, percentages and options.

/** Thrown when a script is invalid or one of its conditions fails. Includes the line number if known. */
export class ScriptError extends Error {
	readonly line: number | undefined;

	constructor(message: string, where: { readonly line?: number; readonly cause?: Error } = {}) {
		super(where.line === undefined ? message : `line ${where.line}: ${message}`, { cause: where.cause });
		this.name = 'ScriptError';
		this.line = where.line;
	}
}

const UNIT_MS: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };
const OPTION = /^([a-z-]+)=(.*)$/;

/** The arguments of one command, consumed from left to right. */
export class Words {
	readonly #words: string[];

	constructor(words: readonly string[]) {
		this.#words = [...words];
	}

	get more(): boolean {
		return this.#words.length > 0;
	}

	/** Consumes the next word. `what` names it in the error if it is missing. */
	next(what: string): string {
		const word = this.#words.shift();
		if (word === undefined) throw new ScriptError(`${what} is missing`);
		return word;
	}

	/** Consumes the next word if it matches, and returns whether it did. */
	skip(word: string): boolean {
		if (this.#words[0] !== word) return false;
		this.#words.shift();
		return true;
	}

	expect(word: string): void {
		if (!this.skip(word)) throw new ScriptError(`"${word}" is expected${this.more ? `, not "${this.#words[0]}"` : ''}`);
	}

	/** Consumes names up to a stop word, an option or the end. Expands ranges such as `n1..n9`. */
	names(...until: readonly string[]): string[] {
		const names: string[] = [];
		while (this.more && !until.includes(this.#words[0]!) && !OPTION.test(this.#words[0]!)) {
			names.push(...nameRange(this.#words.shift()!));
		}
		return names;
	}

	/** Like `names`, but requires at least one. */
	someNames(...until: readonly string[]): string[] {
		const names = this.names(...until);
		if (names.length === 0) throw new ScriptError('a name is missing');
		return names;
	}

	/** Consumes the remaining words as `key=value` pairs. */
	options(): Map<string, string> {
		const options = new Map<string, string>();
		while (this.more) {
			const word = this.#words.shift()!;
			const match = OPTION.exec(word);
			if (!match) throw new ScriptError(`"${word}" is not key=value`);
			options.set(match[1]!, match[2]!);
		}
		return options;
	}

	durationMs(what: string): number {
		return parseDurationMs(this.next(what));
	}

	/** Consumes an optional timeout such as `within 5s`. */
	within(defaultMs: number): number {
		return this.skip('within') ? this.durationMs('the time') : defaultMs;
	}

	end(): void {
		if (this.more) throw new ScriptError(`"${this.#words.join(' ')}" is unexpected`);
	}
}

/** Parses a duration such as `200ms`, `1.5s` or `-1h`. */
export function parseDurationMs(text: string): number {
	const match = /^(-?\d+(?:\.\d+)?)(ms|s|m|h|d)$/.exec(text);
	if (!match) throw new ScriptError(`"${text}" is not a duration such as 200ms, 5s, 1m`);
	return Number(match[1]) * UNIT_MS[match[2]!]!;
}

/** `20%` → 0.2. */
export function parseShare(text: string): number {
	const match = /^(\d+(?:\.\d+)?)%$/.exec(text);
	if (!match || Number(match[1]) > 100) throw new ScriptError(`"${text}" is not a share such as 20%`);
	return Number(match[1]) / 100;
}

export function parseSwitch(text: string): boolean {
	if (text !== 'on' && text !== 'off') throw new ScriptError(`"${text}" is neither on nor off`);
	return text === 'on';
}

export function parseOneOf<Word extends string>(text: string, allowed: readonly Word[]): Word {
	const word = allowed.find((each) => each === text);
	if (word === undefined) throw new ScriptError(`"${text}" is none of ${allowed.join(', ')}`);
	return word;
}

export function parseCount(text: string): number {
	if (!/^\d+$/.test(text)) throw new ScriptError(`"${text}" is not a whole number`);
	return Number(text);
}

function nameRange(word: string): string[] {
	const match = /^(.*?)(\d+)\.\.(.*?)(\d+)$/.exec(word);
	if (!match || match[1] !== match[3]) return [word];
	const [, prefix, first, , last] = match;
	return Array.from({ length: Number(last) - Number(first) + 1 }, (_, i) => `${prefix}${Number(first) + i}`);
}
