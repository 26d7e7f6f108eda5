// Describes the options that a function does not know. Some functions reject them, and others warn.

import { closestMatch } from './closest-match.ts';
import { quote } from './excerpt.ts';

/** Limits for suggestions: the shortest prefix or suffix (`bind` suggests `bindHost`), and the largest edit distance. */
const PART_LENGTH = 3;
const EDITS_MAX = 3;
/** What Longbow and memberlist call an option, in lower case, where the spelling would suggest none or a wrong one. */
const OTHER_NAMES: Readonly<Record<string, readonly string[]>> = {
	name: ['nodeid', 'id'],
	bindHost: ['bindaddr', 'bindaddress'],
	advertise: ['advertiseport'],
	seeds: ['staticpeers'],
	discovery: ['dnsrecord', 'labelselector'],
	keys: ['secretkey', 'keyring'],
	events: ['eventdelegate', 'eventsdelegate', 'notifyjoin', 'notifyleave', 'notifyupdate'],
	tags: ['metadata', 'meta', 'nodemeta'],
	protocolPeriodMs: ['probeinterval'],
	ackTimeoutMs: ['probetimeout'],
	indirectProbes: ['indirectchecks'],
	suspicionTimeoutMs: ['suspicionmult'],
	streamTimeoutMs: ['tcptimeout'],
	packetBytes: ['udpbuffersize'],
	allowCidrs: ['cidrsallowed'],
};

/** @throws {TypeError} for the first property of `options` that is not `known`. */
export function rejectUnknownOptions(caller: string, options: object, known: readonly string[]): void {
	const unknown = Object.keys(options).find((name) => !known.includes(name));
	if (unknown !== undefined) throw new TypeError(unknownOptionText(caller, unknown, known));
}

/** One warning for each property of `options` that is not `known` and has a value. */
export function ignoredOptions(caller: string, options: unknown, known: readonly string[]): string[] {
	if (options === undefined || options === null) return [];
	if (typeof options !== 'object') return [`${caller}: a ${typeof options} is ignored; pass { ${known.join(', ')} }`];
	return Object.keys(options)
		.filter((name) => !known.includes(name) && Reflect.get(options, name) !== undefined)
		.map((name) => unknownOptionText(caller, name, known, ' is ignored'));
}

function unknownOptionText(caller: string, name: string, known: readonly string[], effect = ''): string {
	const meant = meantOption(name, known);
	const fix = meant === undefined ? `the options are ${known.join(', ')}` : `did you mean ${meant}?`;
	return `${caller}: unknown option ${quote(name)}${effect}; ${fix}`;
}

/**
 * The known option that the caller probably meant. After `OTHER_NAMES`, it prefers a name that is one edit away, then a
 * name that starts or ends with the given one or vice versa, and then the name with the fewest edits.
 */
function meantOption(given: string, known: readonly string[]): string | undefined {
	const word = given.toLowerCase().replace(/[-_]/g, '');
	const translated = known.find((name) => OTHER_NAMES[name]?.includes(word.replace(/ms$/, '')));
	const overlapping = known.find((name) => isPart(word, name.toLowerCase()) || isPart(name.toLowerCase(), word));
	// Allows fewer edits for a short name, because any two short words are only a few edits apart.
	const edits = Math.min(EDITS_MAX, Math.floor(word.length / 2));
	return translated ?? closestMatch(word, known, 1) ?? overlapping ?? closestMatch(word, known, edits);
}

function isPart(part: string, whole: string): boolean {
	return part.length >= PART_LENGTH && (whole.startsWith(part) || whole.endsWith(part));
}
