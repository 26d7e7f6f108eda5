// Explains unknown variables and unknown names in a file, with the spelling that was probably meant.

import { closestMatch } from '../../src/status/index.ts';
import { ALIASES } from './aliases.ts';
import { CLI_ENVIRONMENT } from './cli-environment.ts';
import { abbreviated } from './config-error.ts';
import { OPTION_NAMES, OPTIONS } from './options.ts';
import { type Ignored, misplacedProtection, resembledProtection, simplified } from './protections.ts';
import { serfSettingAdvice } from './serf-settings.ts';
import type { OptionName } from './types.ts';

// Kubernetes sets variables for every Service in the namespace; those of a Service "longbow-gossip" look like ours.
const SERVICE_LINK = /_SERVICE_(HOST|PORT)(_|$)|_PORT_\d+_(TCP|UDP)(_|$)/;
const PREFIX = 'LONGBOW_GOSSIP_';
const VARIABLES = [
	...OPTION_NAMES.map((name) => OPTIONS[name].env),
	...Object.keys(ALIASES),
	...Object.keys(CLI_ENVIRONMENT),
];

/** Returns the file and line of a dotted name. */
type PlaceOf = (name: string) => string;

/** Whether Kubernetes set the variable: a Service named gossip sets GOSSIP_PORT. */
export function isServiceLink(name: string, value = ''): boolean {
	return SERVICE_LINK.test(name) || /^(tcp|udp):\/\//.test(value);
}

export function unknownVariables(env: Readonly<Record<string, string | undefined>>): Ignored[] {
	const isOurs = (name: string): boolean => closestMatch(name.split('_', 1)[0] ?? '', ['LONGBOW'], 1) !== undefined;
	const names = Object.keys(env).filter(
		(name) => isOurs(name) && !VARIABLES.includes(name) && !isServiceLink(name, env[name]),
	);
	return names.sort().flatMap((name) => {
		const protection = resembledProtection(name.slice(name.indexOf('_') + 1), env[name] ?? '');
		const near = protection ? OPTIONS[protection].env : closestVariable(name);
		// Other Longbow components have their own LONGBOW_* variables, so outside our prefix only likely typos are reported.
		return near || name.startsWith(PREFIX) ? [{ message: unknown(name, near), protection }] : [];
	});
}

/** Reports the protections in an unknown entry of a file or, if it has none, the entry itself. */
export function unknownEntry(name: string, value: unknown, placeOf: PlaceOf): Ignored[] {
	const report = (path: string, protection?: OptionName): Ignored => ({
		message: `${placeOf(path)}: ${explanation(path, protection)}`,
		protection,
	});
	const found = leaves(name, value).flatMap(([path, text]) => {
		const protection = resembledProtection(path, text) ?? misplacedProtection(lastPart(path), text);
		return protection ? [report(path, protection)] : [];
	});
	return found.length > 0 ? found : [report(name)];
}

/** Reports protections that became part of an option's value, such as a line that is indented like a tag. */
export function swallowedEntries(name: string, value: unknown, placeOf: PlaceOf): Ignored[] {
	return leaves(name, value).flatMap(([path, text]) => {
		const protection = path === name ? undefined : misplacedProtection(lastPart(path), text);
		if (protection === undefined) return [];
		const message = `${placeOf(path)}: ${lastPart(path)} is part of the value of ${name}; did you mean ${protection}?`;
		return [{ message, protection }];
	});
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
	if (/^[A-Z\d_]+$/.test(name)) return unknown(name, protection ? OPTIONS[protection].env : closestVariable(name));
	const edits = Math.max(2, Math.floor((lastPart(name).length + 1) / 3));
	return unknown(
		name,
		protection ?? respelled(name) ?? closestMatch(name, OPTION_NAMES, edits) ?? respelled(lastPart(name)),
	);
}

// Allows two edits, or in long names one per three letters after the prefix, so that SUSPECT_TIMEOUT matches SUSPICION_TIMEOUT.
function closestVariable(name: string): string | undefined {
	if (/^config(file|path)?$/.test(simplified(name))) return 'the flag --config';
	const option = respelled(name);
	const edits = name.startsWith(PREFIX) ? Math.floor((name.length - PREFIX.length) / 3) : 0;
	return option ? OPTIONS[option].env : closestMatch(name, VARIABLES, Math.max(2, edits));
}

/** The option whose name or flag differs only in case, punctuation or section. */
function respelled(name: string): OptionName | undefined {
	const simple = simplified(name);
	return OPTION_NAMES.find((known) => [known, OPTIONS[known].flag ?? known].map(simplified).includes(simple));
}

function unknown(name: string, near: string | undefined): string {
	return `${abbreviated(name, 200)} is unknown${near ? `; did you mean ${near}?` : ''}`;
}

function lastPart(path: string): string {
	return path.slice(path.lastIndexOf('.') + 1);
}
