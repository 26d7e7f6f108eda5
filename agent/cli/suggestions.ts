// Finds the command or flag that an unknown one was probably meant to be.

import { closestMatch } from '../../src/base/index.ts';

/** What other programs call our commands and flags. These words are only explained, and never accepted. */
const SYNONYMS: Readonly<Record<string, readonly string[]>> = {
	agent: ['start', 'run', 'serve', 'server', 'daemon', 'up'],
	doctor: ['check', 'diagnose', 'health'],
	info: ['status', 'show', 'describe'],
	leave: ['stop', 'shutdown', 'down'],
	members: ['list', 'ls', 'nodes', 'peers'],
	monitor: ['watch', 'top', 'log', 'logs'],
	'--addr': ['--address', '--host', '--port', '--url'],
	'--config': ['-c'],
	'--gossip-bind-addr': ['--address', '--host'],
	'--gossip-port': ['--port', '-p'],
	'--join': ['--peer', '--peers', '--seed', '--seeds', '--static-peers', '--gossip-static-peers'],
	'--node-id': ['--name', '--node-name'],
	'--version': ['-v'],
};

/** `known` lists the commands, or the flags of one command. Of several matches, the first is returned. */
export function suggestion(word: string, known: readonly string[]): string | undefined {
	return known.find((name) => SYNONYMS[name]?.includes(word)) ?? withPrefix(word, known) ?? closestMatch(word, known);
}

/** Finds `--gossip-ack-timeout` for `--ack-timeout`. */
function withPrefix(word: string, known: readonly string[]): string | undefined {
	return word.startsWith('--') ? known.find((name) => name.endsWith(word.slice(1))) : undefined;
}
