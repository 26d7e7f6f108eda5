// Validates the fields of a scenario file and collects all problems.

import { closestMatch, textStart } from '../../src/base/index.ts';
import { ConfigError } from '../config/index.ts';

export interface Field {
	/** The allowed values; follows "must be" in error messages. */
	readonly allowed: string;
	fits(value: unknown): boolean;
}

/** One field for each key, so that the compiler reports missing ones. */
export type Fields<T> = { readonly [K in keyof T]-?: Field };

const LONGEST_MS = 31 * 86_400_000;
const COUNT_MAX = 20_000;
const RATE_MAX = 10_000;
const SEED_MAX = 0xffff_ffff;

export const SHARE: Field = numberFrom(0, 1, 'a share between 0 and 1');
export const DURATION: Field = numberFrom(0, LONGEST_MS, 'a duration in milliseconds, from 0 to 31 days');
export const RATE: Field = numberFrom(0, RATE_MAX, `a number of events per minute, from 0 to ${RATE_MAX}`);
export const COUNT: Field = wholeFrom(0, COUNT_MAX);
export const SEED: Field = wholeFrom(0, SEED_MAX);
export const FLAG: Field = { allowed: 'true or false', fits: (value) => typeof value === 'boolean' };
export const TEXT: Field = { allowed: 'a text', fits: (value) => typeof value === 'string' };
export const TEXTS: Field = {
	allowed: 'a list of node names',
	fits: (value) => Array.isArray(value) && value.every((item) => typeof item === 'string'),
};

export function optional({ allowed, fits }: Field): Field {
	return { allowed, fits: (value) => value === undefined || fits(value) };
}

function numberFrom(min: number, max: number, allowed: string): Field {
	return { allowed, fits: (value) => typeof value === 'number' && value >= min && value <= max };
}

function wholeFrom(min: number, max: number): Field {
	const { fits } = numberFrom(min, max, '');
	return {
		allowed: `a whole number from ${min} to ${max}`,
		fits: (value) => Number.isInteger(value) && fits(value),
	};
}

/** Collects problems instead of throwing, so that all of them are reported at once. */
export class Reader {
	readonly #file: string;
	readonly #problems: string[] = [];

	constructor(file: string) {
		this.#file = file;
	}

	/** Records an invalid value at a path such as `history[3].at`. */
	wrong(path: string, value: unknown, allowed: string): void {
		const given = value === undefined ? 'is missing' : JSON.stringify(value);
		const short = given.length > SHOWN_MAX ? `${textStart(given, SHOWN_MAX)}…` : given;
		this.#report(`${path} ${short}: must be ${allowed}`);
	}

	mapping(value: unknown, path: string): Readonly<Record<string, unknown>> {
		if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as Record<string, unknown>;
		this.wrong(path, value, 'a mapping of names to values');
		return {};
	}

	list(value: unknown, path: string): readonly unknown[] {
		if (Array.isArray(value)) return value;
		this.wrong(path, value, 'a list');
		return [];
	}

	optional(value: unknown, path: string, field: Field): unknown {
		if (value !== undefined && !field.fits(value)) this.wrong(path, value, field.allowed);
		return value;
	}

	/** Checks all fields of a mapping and reports unknown ones. */
	fields(values: object, fields: Readonly<Record<string, Field>>, path: string): void {
		const given = values as Readonly<Record<string, unknown>>;
		const keys = Object.keys(fields);
		for (const key of keys) {
			const field = fields[key] as Field;
			if (!field.fits(given[key])) this.wrong(`${path}.${key}`, given[key], field.allowed);
		}
		this.known(given, keys, `${path}.`);
	}

	/** Reports unknown keys. */
	known(values: Readonly<Record<string, unknown>>, keys: readonly string[], prefix: string): void {
		for (const key of Object.keys(values)) {
			if (keys.includes(key)) continue;
			const near = closestMatch(key, keys);
			this.#report(`${prefix + key} is unknown${near === undefined ? '' : `; did you mean ${near}?`}`);
		}
	}

	/** @throws {ConfigError} with all problems. */
	end(): void {
		if (this.#problems.length > 0) throw new ConfigError(this.#problems);
	}

	/** @throws {ConfigError} once there are enough problems, because a large file can have millions. */
	#report(problem: string): void {
		this.#problems.push(`--scenario ${this.#file}: ${problem}`);
		if (this.#problems.length === PROBLEMS_MAX)
			throw new ConfigError([...this.#problems, `--scenario ${this.#file}: the rest of the file was not checked`]);
	}
}

const SHOWN_MAX = 40;
const PROBLEMS_MAX = 40;
