// Reads the configuration file: YAML or JSON with the same names and nesting as the Helm values, or a file of variables.

import { optionOf } from './aliases.ts';
import { ConfigError, quotedValue } from './config-error.ts';
import { parseEnvFile, type Variable } from './env-file.ts';
import { type Given, isMapping } from './kinds.ts';
import { OPTION_NAMES, OPTIONS } from './options.ts';
import { type Ignored, misplacedProtection } from './protections.ts';
import { serfSettingAdvice } from './serf-settings.ts';
import { SECTIONS } from './suggestions.ts';
import { DAMAGE, NOT_TEXT, readTextFile } from './text-file.ts';
import type { OptionName } from './types.ts';
import { type FileContext, swallowedEntries, unknownEntry } from './unknown-names.ts';

/** A parsed file; `path` is for messages. */
export interface ConfigFile {
	readonly path: string;
	/**
	 * Strings, lists and mappings, nested or by dotted name. `null` if the file has only comments; undefined if it is
	 * empty, perhaps after a failed export.
	 */
	readonly values: unknown;
	/** Line numbers by dotted name, if known. For a file that is one text, `''` has its first invalid line. */
	readonly lines?: ReadonlyMap<string, number>;
	/** Whether the file consists of `NAME=value` lines. */
	readonly hasVariables?: true;
}

/** A value in a file. */
export interface FileValue {
	readonly given: Given;
	/** Line number (from 1) if known. */
	readonly line: number | undefined;
}

/** A file with more unknown names is not a configuration of the agent. */
const UNKNOWN_MAX = 5_000;
const UNKNOWN_SHOWN = 5;
const NAME_PARTS_MAX = Math.max(...OPTION_NAMES.map((name) => name.split('.').length));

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
		const env = parseEnvFile(text);
		if ('variables' in env) return ofVariables(path, env.variables);
		if ('problem' in env) throw new ConfigError([`--config ${quotedValue(path)}: ${env.problem}`]);
		const { values, lines } = yaml.parseYaml(text, isRead);
		return { path, values, lines: typeof values === 'string' ? new Map([['', env.strayLine]]) : lines };
	} catch (error) {
		if (error instanceof ConfigError) throw error;
		const reason = error instanceof Error ? error.message.split('\n', 1)[0] : String(error);
		const problem = `--config ${quotedValue(path)}: cannot be read as YAML or JSON (${reason})`;
		throw new ConfigError([problem], { cause: error });
	}
}

function ofVariables(path: string, variables: ReadonlyMap<string, Variable>): ConfigFile {
	const names = new Map(OPTION_NAMES.map((name) => [OPTIONS[name].env, name]));
	const entries = [...variables].map(([name, { value, line }]) => ({ name: names.get(name) ?? name, value, line }));
	return {
		path,
		values: Object.fromEntries(entries.map(({ name, value }) => [name, value])),
		lines: new Map(entries.map(({ name, line }) => [name, line])),
		hasVariables: true,
	};
}

/**
 * Flattens the file to values by option name.
 * @throws {ConfigError} if it is not a configuration of this agent.
 */
export function fileValues(file: ConfigFile): { values: Map<OptionName, FileValue>; ignored: Ignored[] } {
	const values = new Map<OptionName, FileValue>();
	const label = `--config ${JSON.stringify(file.path)}`;
	const context = contextOf(file);
	if (file.values === undefined) return { values, ignored: [{ message: `${label}: is empty` }] };
	if (file.values === null) return { values, ignored: [] };
	if (!isMapping(file.values)) {
		const line = file.lines?.get('');
		const hint = line
			? `; line ${line} is neither "name: value", with a space after the colon, nor VARIABLE=value`
			: '';
		throw new ConfigError([`${label}: must contain a mapping of names to values, such as gossip.port${hint}`]);
	}
	const entries = flattened(file.values, '');
	const unknown = entries.filter(([name]) => optionOf(name) === undefined);
	if (unknown.length > UNKNOWN_MAX) {
		const first = unknown.slice(0, UNKNOWN_SHOWN).flatMap(([name]) => unknownEntry(name, null, context));
		const summary = `${label}: has more than ${UNKNOWN_MAX} unknown names; check the path. The first are:`;
		throw new ConfigError([summary, ...first.map(({ message }) => message)]);
	}
	const ignored = entries.flatMap(([name, value]) => {
		const option = optionOf(name);
		// The variables of other programs can have any encoding.
		if ((option || !file.hasVariables) && JSON.stringify([name, value]).includes(DAMAGE))
			throw new ConfigError([`${context.placeOf(name)}: ${option ?? 'the entry'} ${NOT_TEXT}`]);
		if (option === undefined) return unknownEntry(name, value, context);
		const given = givenOf(value, `${context.placeOf(name)}: ${name}`);
		// If an alternative name is set too, the option's own name wins.
		if (given !== '' && (option === name || !values.has(option)))
			values.set(option, { given, line: file.lines?.get(name) });
		return OPTIONS[option].kind.isCommand ? [] : swallowedEntries(name, given, context);
	});
	if (!file.hasVariables && isSerfConfiguration(entries.map(([name]) => name))) {
		const summary = `${label}: looks like a Serf configuration; see docs/serf.md#replace-serf`;
		throw new ConfigError([summary, ...ignored.map(({ message }) => message)]);
	}
	return { values, ignored };
}

/** Other programs use names such as `role` and `profile` too, so most names must be Serf's, and none ours. */
function isSerfConfiguration(names: readonly string[]): boolean {
	return !names.some(optionOf) && names.filter(serfSettingAdvice).length > names.length / 2;
}

/** Reports a file that a later `--config` replaces, and each protection in it. Its errors do not matter otherwise. */
export function replacedFile(file: ConfigFile): Ignored[] {
	const { path, values } = file;
	const message = `--config ${quotedValue(path)} is ignored, because only the last --config is read`;
	const protections = flattened(isMapping(values) ? values : {}, '').flatMap(([name, value]) =>
		optionOf(name)
			? [misplacedProtection(name, String(value ?? ''))]
			: unknownEntry(name, value, contextOf(file)).map(({ protection }) => protection),
	);
	const found = [...new Set(protections)].filter((protection) => protection !== undefined);
	if (found.length === 0) return [{ message }];
	return found.map((protection) => ({ message: `${message}; set ${protection} in the last file`, protection }));
}

function contextOf({ path, lines, hasVariables }: ConfigFile): FileContext {
	return { hasVariables: hasVariables === true, placeOf: (name) => placeText(path, lines?.get(name)) };
}

/** The entries of all groups by dotted name. As in Compose files, `x-` sections only hold anchors. */
function flattened(mapping: Readonly<Record<string, unknown>>, prefix: string): (readonly [string, unknown])[] {
	return Object.entries(mapping).flatMap(([key, value]) => {
		const name = `${prefix}${key}`;
		if (name.startsWith('x-') || (isGroup(name) && value === null)) return [];
		return isGroup(name) && isMapping(value) ? flattened(value, `${name}.`) : [[name, value] as const];
	});
}

/** Formats a file position: `mesh.yaml:3`. */
export function placeText(path: string, line: number | undefined): string {
	return line === undefined ? path : `${path}:${line}`;
}

function isGroup(name: string): boolean {
	return SECTIONS.includes(name);
}

/** Whether the agent reads the value at a path such as `gossip.tags.zone` or `eventHandlers[0]`. */
function isRead(path: string): boolean {
	const parts = path.split(/[.[]/, NAME_PARTS_MAX);
	return path === '' || isGroup(path) || parts.some((_, i) => optionOf(parts.slice(0, i + 1).join('.')));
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
