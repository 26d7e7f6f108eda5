// Explains a command line that was written for Serf, with the equivalent command or flag.

import { serfSettingAdvice } from '../config/index.ts';
import { type CliError, usageError } from './errors.ts';

const COMMANDS: ReadonlyMap<string, string> = new Map([
	['force-leave', 'leave --remove <name>'],
	['reachability', 'doctor --only udp-out,udp-in,tcp'],
	['rtt', 'members --sort rtt'],
]);

/** Advice by command and flag, or by flag alone. Settings of the agent are in `serfSettingAdvice`. */
const FLAGS: Readonly<Record<string, string>> = {
	'-rpc-addr': "use --addr with the status API, by default on port 3001 (Serf's RPC protocol is not supported)",
	'-rpc-auth': 'use --token-file',
	'-format': 'use --json',
	'agent -config-file': 'use --config, with the names in docs/serf.md#replace-serf',
	'agent -config-dir': 'use --config with one file',
	'members -detailed': 'use --output wide',
	'members -status': 'use --state',
	'members -tag': 'use --tag name=value',
	'members -role': 'use --tag role=<value>',
	'members -name': 'use --output name, and filter with grep',
	'event -coalesce': 'remove it: user events are not coalesced',
	'query -node': 'use --to',
	'query -tag': 'use --to for each name that members --tag lists',
	'query -timeout': 'use --wait',
	'query -no-ack': 'remove it: only responses are shown',
	'query -relay-factor': 'remove it: responses are sent directly',
	'keys -install': 'use keys install --all --key-file <path>',
	'keys -use': 'use keys use --all --key-file <path>',
	'keys -remove': 'use keys remove --all --key-file <path>',
	'keys -list': 'use keys list --all',
	'tags -set': 'use tags set name=value',
	'tags -delete': 'use tags set name-',
	'join -replay': 'remove it: events from before the start are not delivered',
	'monitor -log-level': 'use --plain for one line per event',
};

/** `undefined` if Serf has no such command either. */
export function serfCommandError(word: string): CliError | undefined {
	const ours = COMMANDS.get(word);
	return ours === undefined ? undefined : usageError(`${word} is a Serf command`, `longbow-mesh ${ours}`);
}

/** `undefined` if Serf has no such flag either. Serf accepts one dash or two. */
export function serfFlagError(flag: string, command: string): CliError | undefined {
	const name = flag.replace(/^--/, '-');
	const advice = FLAGS[`${command} ${name}`] ?? (command === 'agent' ? serfSettingAdvice(name) : FLAGS[name]);
	return advice === undefined
		? undefined
		: usageError(`${flag} is a Serf flag; ${advice}`, `longbow-mesh ${command} --help`);
}
