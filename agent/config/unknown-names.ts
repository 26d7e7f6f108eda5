// Explains unknown variables and unknown names in a file, with the spelling that was probably meant.

import { closestMatch } from '../../src/base/index.ts';
import { withoutSecrets } from '../../src/redaction/index.ts';
import { optionOf } from './aliases.ts';
import { abbreviated } from './config-error.ts';
import { type Given, isMapping } from './kinds.ts';
import { OPTION_NAMES, OPTIONS } from './options.ts';
import { type Ignored, misplacedProtection, resembledProtection } from './protections.ts';
import { serfSettingAdvice } from './serf-settings.ts';
import { closestName, closestVariable, lastPart, SECTIONS, sectionOf, VARIABLES } from './suggestions.ts';
import type { OptionName } from './types.ts';

// Kubernetes sets variables for every Service in the namespace; those of a Service "longbow-gossip" look like ours.
const SERVICE_LINK = /_SERVICE_(HOST|PORT)(_|$)|_PORT_\d+_(TCP|UDP)(_|$)/;
const VARIABLE = /^[A-Z\d_]+$/;
/** Other Longbow components have their own variables, so outside these prefixes only likely typos are reported. */
const OWN_PREFIX = /^LONGBOW_(GOSSIP_|HEALTH_?CHECK)/;

/** Variables of the Longbow store that resemble our protections. The store often shares the agent's environment. */
const STORE_VARIABLE = /^LONGBOW_TLS_(CERT|KEY|CA)_FILE$/;

/** What the reports need to know about a file. */
export interface FileContext {
	/** Whether it consists of `NAME=value` lines. */
	readonly hasVariables: boolean;
	/** Returns the file and line of a dotted name. */
	placeOf(name: string): string;
}

/** Whether Kubernetes set the variable: a Service named gossip sets GOSSIP_PORT. */
export function isServiceLink(name: string, value = ''): boolean {
	return SERVICE_LINK.test(name) || /^(tcp|udp):\/\//.test(value);
}

export function unknownVariables(env: Readonly<Record<string, string | undefined>>): Ignored[] {
	const names = Object.keys(env).filter(
		(name) => hasOurPrefix(name) && !VARIABLES.includes(name) && !isServiceLink(name, env[name]),
	);
	return names.sort().flatMap((name) => {
		const protection = resembledProtection(name.slice(name.indexOf('_') + 1), env[name] ?? '');
		const near = protection ? OPTIONS[protection].env : closestVariable(name);
		if (near === undefined && !OWN_PREFIX.test(name)) return [];
		return [{ message: unknown(name, near), protection: isOurVariable(name) ? protection : undefined }];
	});
}

/** Reports the protections in an unknown entry of a file or, if it has none, the entry itself. */
export function unknownEntry(name: string, value: unknown, file: FileContext): Ignored[] {
	const cause = SECTIONS.includes(name) ? `${file.placeOf(name)}: ${malformedSection(name, value)}` : undefined;
	const report = (path: string, protection?: OptionName): Ignored => ({
		message: cause ?? `${file.placeOf(path)}: ${explanation(path, protection)}`,
		protection: isOfOtherProgram(path, file) ? undefined : protection,
	});
	// In a section, YAML joins lines such as `keysFile /etc/keys` to one text.
	const words = cause && typeof value === 'string' ? value.split(/[\s：]+/) : [];
	const pairs = words.flatMap((word, i) =>
		optionOf(`${name}.${word}`) ? leaves(`${name}.${word}`, words[i + 1]) : [],
	);
	const found = [...leaves(name, value), ...pairs].flatMap(([path, text]) => {
		const protection = resembledProtection(path, text) ?? misplacedProtection(lastPart(path), text);
		return protection ? [report(path, protection)] : [];
	});
	const distinct = new Map(found.map((each) => [`${each.message} ${each.protection}`, each]));
	return found.length > 0 ? [...distinct.values()] : [report(name)];
}

/** Says why a section has no settings. Quotes only known names, because the text may contain a key. */
function malformedSection(section: string, value: unknown): string {
	if (Array.isArray(value)) return `${section} is ignored, because it is a list; remove the "-" before its settings`;
	const names = OPTION_NAMES.filter((name) => sectionOf(name) === section).map(lastPart);
	const [, word = '', separator] = /^(\w+)(?!:\/\/)\b(.?)/.exec(String(value)) ?? [];
	if (!names.includes(word))
		return `${section} is a section, so its value is ignored; write a setting below it, such as "${names[0]}: …"`;
	const problem = separator === ':' ? 'a space after the colon' : 'a colon and a space';
	return `${section} is ignored, because ${word} needs ${problem}; write "${word}: …"`;
}

/** Reports protections that became part of an option's value, such as a line that is indented like a tag. */
export function swallowedEntries(name: string, value: Given, file: FileContext): Ignored[] {
	return leaves(name, value).flatMap(([path, text]) => {
		const key = lastPart(path);
		const protection = path === name ? undefined : misplacedProtection(key, text);
		if (protection === undefined) return [];
		const message = `${file.placeOf(path)}: ${key} is part of the value of ${name}; did you mean ${protection}?`;
		// Tags can have any name, so only a setting's exact name in a mapping is taken for a wrong indentation.
		const isMisindented = isMapping(value) && key === lastPart(protection);
		const isTag = optionOf(name) === 'gossip.tags' && !isMisindented && !isOurVariable(key);
		return [{ message, protection: isTag || isOfOtherProgram(key, file) ? undefined : protection }];
	});
}

/** All programs share one namespace for variables, so there only our prefix shows that a name is meant for the agent. */
function isOfOtherProgram(path: string, { hasVariables }: FileContext): boolean {
	const name = lastPart(path);
	const isVariable = hasVariables ? !path.startsWith('gossip.') : VARIABLE.test(name);
	return isVariable && !isOurVariable(name);
}

function isOurVariable(name: string): boolean {
	return hasOurPrefix(name) && !STORE_VARIABLE.test(name);
}

function hasOurPrefix(name: string): boolean {
	return closestMatch(name.split('_', 1)[0] ?? '', ['LONGBOW'], 1) !== undefined;
}

/** Each text in a value with its dotted path, including assignments inside a text. */
function leaves(path: string, value: unknown): (readonly [path: string, text: string])[] {
	if (value === null || value === undefined) return [];
	if (Array.isArray(value)) return value.flatMap((item) => leaves(path, item));
	if (typeof value === 'object') return Object.entries(value).flatMap(([key, each]) => leaves(`${path}.${key}`, each));
	const assignments = [...String(value).matchAll(/\b(\w+) ?[=:] ?(\S+)/g)];
	return [[path, String(value)], ...assignments.map(([, key, text = '']) => [`${path}.${key}`, text] as const)];
}

function explanation(name: string, protection: OptionName | undefined): string {
	const advice = serfSettingAdvice(name);
	if (advice) return `${name} is a Serf setting; ${advice}`;
	if (VARIABLE.test(name)) return unknown(name, protection ? OPTIONS[protection].env : closestVariable(name));
	return unknown(name, protection ?? closestName(name));
}

/** Names a character that makes a wrong name look like the right one. */
function unknown(name: string, near: string | undefined): string {
	const code = near && /[^!-~]/u.exec(name)?.[0].codePointAt(0);
	const cause = code ? `, because it contains the character U+${code.toString(16).toUpperCase().padStart(4, '0')}` : '';
	// In a file of keys, each padded key reads as the name of a variable.
	const shown = name.split('.').map(withoutSecrets).join('.');
	return `${abbreviated(shown, 200)} is unknown${cause}${near ? `; did you mean ${near}?` : ''}`;
}
