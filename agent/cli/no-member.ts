// The error for an unknown member name, with the known names and a suggestion.

import { closestMatch } from '../../src/status/index.ts';
import { CliError } from './errors.ts';

/** `names` must be sorted. Suggests `command` with the closest name; without `command`, only the list of members. */
export function noMember(name: string, names: readonly string[], command?: string, answer?: string): CliError {
	const known = names.length <= 3 ? names.join(', ') : `${names[0]} to ${names.at(-1)}, ${names.length} in all`;
	// On a node that is alone, the closest name is its own, and the question is why it has no peers.
	const near = command === undefined || names.length === 1 ? undefined : closestMatch(name, names, 3);
	const message = `no member ${JSON.stringify(name)}`;
	const general = names.length === 1 ? 'longbow-mesh doctor' : 'longbow-mesh members';
	// The agent's answer continues with the cause, if it knows one.
	return new CliError(answer?.startsWith(message) ? answer : message, {
		code: 'NO_MEMBER',
		why: `Known members: ${known}.`,
		hints: [near === undefined ? general : `longbow-mesh ${command} ${near}`],
	});
}
