// Finds the setting, section or variable that an unknown name was probably meant to be.

import { closestMatch } from '../../src/base/index.ts';
import { ALIASES } from './aliases.ts';
import { CLI_ENVIRONMENT } from './cli-environment.ts';
import { OPTION_NAMES, OPTIONS } from './options.ts';
import { simplified } from './protections.ts';
import type { OptionName } from './types.ts';

export const VARIABLES: readonly string[] = [
	...OPTION_NAMES.map((name) => OPTIONS[name].env),
	...Object.keys(ALIASES),
	...Object.keys(CLI_ENVIRONMENT),
];

/** The names that contain settings, such as `gossip.discovery`. */
export const SECTIONS: readonly string[] = [...new Set(OPTION_NAMES.map(sectionOf))].filter((name) => name !== '');

const GOSSIP_PREFIX = 'LONGBOW_GOSSIP_';
const SIMPLE_NAMES = OPTION_NAMES.map((option) => ({
	option,
	spellings: [option, OPTIONS[option].flag ?? option].map(simplified),
}));

/** The names in the library, Compose and Kubernetes, as `simplified` returns them. */
const SYNONYMS: readonly (readonly [RegExp, OptionName])[] = [
	[/^(seeds|peers)$/, 'gossip.discovery.staticPeers'],
	[/^healthcheck(url|path|httpget)$/, 'healthCheck.http'],
	[/^healthcheck(port|tcpsocket)$/, 'healthCheck.tcp'],
	[/^healthcheckperiod(seconds)?$/, 'healthCheck.interval'],
	[/^healthchecktimeoutseconds$/, 'healthCheck.timeout'],
	[/^healthcheckretries$/, 'healthCheck.failureThreshold'],
];

/** For a dotted name in a file. */
export function closestName(name: string): string | undefined {
	const last = lastPart(name);
	const edits = Math.max(2, Math.floor((last.length + 1) / 3));
	return (
		respelled(name) ??
		closestSection(last) ??
		misspelled(name, OPTION_NAMES, edits) ??
		respelled(last) ??
		OPTION_NAMES.find((option) => lastPart(option) === last && isMisindented(name, option))
	);
}

/** Allows two edits, or in long names one per three letters after the prefix, so that SUSPECT_TIMEOUT matches SUSPICION_TIMEOUT. */
export function closestVariable(name: string): string | undefined {
	if (/^config(file|path)?$/.test(simplified(name))) return 'the flag --config';
	const option = respelled(name);
	const edits = name.startsWith(GOSSIP_PREFIX) ? Math.floor((name.length - GOSSIP_PREFIX.length) / 3) : 0;
	return option ? OPTIONS[option].env : misspelled(name, VARIABLES, Math.max(2, edits));
}

function isMisindented(name: string, option: OptionName): boolean {
	return option.startsWith(sectionOf(name)) || name.startsWith(sectionOf(option));
}

function closestSection(word: string): string | undefined {
	return SECTIONS.find((section) => closestMatch(word, [lastPart(section), lastPart(section).replace(/[A-Z].*/, '')]));
}

/** Two edits turn a short word into another word, such as `host` into `port`. */
function misspelled(name: string, known: readonly string[], edits: number): string | undefined {
	const lastWord = (text: string): string => text.split(/[._]/).at(-1) ?? '';
	const word = lastWord(name);
	const isOtherWord = (each: string): boolean => lastWord(each).length <= 4 && !closestMatch(word, [lastWord(each)], 1);
	const near = closestMatch(name, known, edits);
	return near !== undefined && word.length <= 4 && isOtherWord(near) ? undefined : near;
}

/** The option whose name, flag or synonym differs only in case, punctuation or section. */
function respelled(name: string): OptionName | undefined {
	const simple = simplified(name);
	const synonym = SYNONYMS.find(([pattern]) => pattern.test(simple))?.[1];
	return synonym ?? SIMPLE_NAMES.find(({ spellings }) => spellings.includes(simple))?.option;
}

export function lastPart(path: string): string {
	return path.slice(path.lastIndexOf('.') + 1);
}

export function sectionOf(path: string): string {
	return path.slice(0, Math.max(0, path.lastIndexOf('.')));
}
