// Reads the configuration file: YAML or JSON with the same names and nesting as the Helm values, or a file of variables.

import { closestMatch } from '../../src/status/index.ts';
import { optionOf } from './aliases.ts';
import { ConfigError } from './config-error.ts';
import { parseEnvFile } from './env-file.ts';
import type { Given } from './kinds.ts';
import { OPTION_NAMES, OPTIONS } from './options.ts';
import { readTextFile } from './text-file.ts';
import type { OptionName } from './types.ts';

/** A parsed file; `path` is for messages. */
export interface ConfigFile {
	readonly path: string;
	/**
	 * Strings, lists and mappings, nested or by dotted name. `null` if the file has only comments; undefined if it is
	 * empty, perhaps after a failed export.
	 */
	readonly values: unknown;
	/** Line numbers by dotted name, if known. */
	readonly lines?: ReadonlyMap<string, number>;
}

/** A value in a file. */
export interface FileValue {
	readonly given: Given;
	/** Line number (from 1) if known. */
	readonly line: number | undefined;
}

let yaml: typeof import('./yaml.ts') | undefined;

/**
 * Reads and parses `--config`.
 * @throws {ConfigError} if the file cannot be read or has another format.
 */
export async function readConfigFile(path: string): Promise<ConfigFile> {
	try {
		// Load the YAML parser for every format: the file may be YAML at the next reload, and a running agent loads no
		// code.
		yaml ??= await import('./yaml.ts');
		const text = await readTextFile(path);
		if (text.trim() === '') return { path, values: undefined };
		const variables = parseEnvFile(text);
		if (variables) return ofVariables(path, variables);
		return { path, ...yaml.parseYaml(text) };
	} catch (error) {
		const reason = error instanceof Error ? error.message.split('\n', 1)[0] : String(error);
		const problem = `--config ${JSON.stringify(path)}: cannot be read as YAML or JSON (${reason})`;
		throw new ConfigError([problem], { cause: error });
	}
}

function ofVariables(path: string, variables: NonNullable<ReturnType<typeof parseEnvFile>>): ConfigFile {
	const nameOf = (variable: string): string => OPTION_NAMES.find((name) => OPTIONS[name].env === variable) ?? variable;
	const entries = [...variables].map(([name, { value, line }]) => ({ name: nameOf(name), value, line }));
	return {
		path,
		values: Object.fromEntries(entries.map(({ name, value }) => [name, value])),
		lines: new Map(entries.map(({ name, line }) => [name, line])),
	};
}

/** Flattens the file to values by option name. Unknown names become warnings. */
export function fileValues(file: ConfigFile): { values: Map<OptionName, FileValue>; warnings: string[] } {
	const values = new Map<OptionName, FileValue>();
	const warnings: string[] = [];
	const lineOf = (name: string): number | undefined => file.lines?.get(name);
	const placeOf = (name: string): string => placeText(file.path, lineOf(name));
	if (file.values === undefined) return { values, warnings: [`--config ${JSON.stringify(file.path)}: is empty`] };
	if (file.values === null) return { values, warnings };
	if (!isMapping(file.values)) {
		throw new ConfigError([
			`--config ${JSON.stringify(file.path)}: must contain a mapping of names to values, such as gossip.port`,
		]);
	}
	const visit = (mapping: Readonly<Record<string, unknown>>, prefix: string): void => {
		for (const [key, value] of Object.entries(mapping)) {
			const name = `${prefix}${key}`;
			const option = optionOf(name);
			if (option) {
				const given = givenOf(value, `${placeOf(name)}: ${name}`);
				// If an alternative name is set too, the option's own name wins.
				if (given !== '' && (option === name || !values.has(option))) values.set(option, { given, line: lineOf(name) });
			} else if (isGroup(name) && isMapping(value)) visit(value, `${name}.`);
			else if (!(isGroup(name) && value === null)) warnings.push(unknownEntry(placeOf(name), name));
		}
	};
	visit(file.values, '');
	return { values, warnings };
}

/** Formats a file position: `mesh.yaml:3`. */
export function placeText(path: string, line: number | undefined): string {
	return line === undefined ? path : `${path}:${line}`;
}

function unknownEntry(place: string, name: string): string {
	const near = closestMatch(name, OPTION_NAMES, Math.max(2, Math.floor((name.length - name.lastIndexOf('.')) / 3)));
	return `${place}: ${name} is unknown${near ? `; did you mean ${near}?` : ''}`;
}

function isGroup(name: string): boolean {
	return OPTION_NAMES.some((known) => known.startsWith(`${name}.`));
}

function isMapping(value: unknown): value is Readonly<Record<string, unknown>> {
	return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** An empty string means unset, because Helm renders unset values that way. */
function givenOf(value: unknown, label: string): Given {
	if (typeof value !== 'object' || value === null) return textOf(value, label).trim();
	if (Array.isArray(value)) return value.map((each) => textOf(each, label));
	return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, textOf(each, label)]));
}

function textOf(value: unknown, label: string): string {
	if (typeof value === 'object' && value !== null) {
		throw new ConfigError([`${label}: must be a list or a mapping of plain values`]);
	}
	return value === null || value === undefined ? '' : String(value);
}
