// The `keys` command: lists, installs, activates and removes gossip keys, on one agent or on every live member.

import { plural } from '../../src/base/index.ts';
import type { KeyOperation, KeysResult } from '../../src/serve/actions/index.ts';
import { duration } from '../config/index.ts';
import { agentClient, flagValue } from './client.ts';
import type { Command, Invocation } from './command.ts';
import { usageError } from './errors.ts';
import { asked, DONE, holds, lookUp } from './key-answer.ts';
import { keyArgument } from './key-input.ts';
import { keyLines, keyRows } from './key-rows.ts';
import { printable } from './terminal.ts';

const VERBS = ['list', 'install', 'use', 'remove'] as const satisfies readonly KeyOperation[];

export const keys: Command = {
	name: 'keys',
	group: 'change',
	summary: 'list the gossip keys, or replace them while the cluster runs',
	args: '<verb> [key]',
	argValues: VERBS,
	examples: [
		['longbow-mesh keys list --all', 'show on which members each key is installed and used'],
		['(umask 077; longbow-mesh keygen >> new.key)', 'step 1: create the new key; >> never overwrites a file'],
		['longbow-mesh keys install --key-file new.key --all', 'step 2: all members can decrypt with it'],
		['longbow-mesh keys use --key-file new.key --all', 'step 3: all members encrypt with it'],
		['longbow-mesh keys remove b7f0 --all', 'step 4: remove the old key, given by its id'],
	],
	options: [
		{ flags: '--all', about: 'on every live member instead of only this agent' },
		{
			flags: '--wait <duration>',
			about: 'with --all: how long to retry members that do not answer (default 30s; list does not retry)',
		},
		{ flags: '--key-file <path>', about: 'file with the key; otherwise it is read from stdin', values: 'file' },
	],
	exitOne: 'a member did not answer, or the change would have cut off members',
	async run(invocation) {
		const verb = VERBS.find((each) => each === invocation.args[0]);
		// The input is not quoted because it may be a key.
		if (verb === undefined) throw usageError(`keys needs one of ${VERBS.join(', ')}`, 'longbow-mesh keys list');
		if (verb === 'list' && (invocation.args.length > 1 || invocation.options.keyFile !== undefined)) {
			throw usageError('list takes no key', 'longbow-mesh keys list');
		}
		const waitMs = flagValue(invocation, 'wait', duration(0, 3_600_000));
		const key = verb === 'list' ? undefined : await keyArgument(invocation, verb);
		if (invocation.options.all !== true) return one(verb, key, invocation);
		const { everyMember } = await import('./keys-all.ts');
		return everyMember(verb, key, waitMs ?? (verb === 'list' ? 0 : 30_000), invocation);
	},
};

async function one(op: KeyOperation, key: string | undefined, invocation: Invocation): Promise<number> {
	const { json, terminal } = invocation;
	const client = await agentClient(invocation);
	if (op === 'remove' && key !== undefined) {
		const before = await lookUp(client, key);
		if (!holds(before, before.key)) return nothingToRemove(before, invocation);
	}
	const answer = await asked(client.call<KeysResult>('MeshKeys', { op, ...(key !== undefined && { key }) }));
	if (op === 'list') {
		const rows = keyRows(new Map([[answer.member, answer]]), [{ member: answer.member, note: '' }]);
		if (json) terminal.json({ schema: 1, self: answer.member, members: 1, keys: rows, silent: [] });
		else for (const line of keyLines(rows, 1, terminal)) terminal.out(line);
		if (!json && terminal.isTTY)
			terminal.note(`Only the keys of ${printable(answer.member)}; use --all for every member.`);
		return 0;
	}
	const { key: id = '', keys: held } = answer;
	if (json) terminal.json({ schema: 1, op, key: id, told: 1, of: 1, silent: [] });
	else terminal.out(`key ${id}… ${DONE[op]} on ${printable(answer.member)}: ${heldText(held)}`);
	return 0;
}

/** Success, so that a command that was interrupted can be repeated. */
function nothingToRemove({ key, keys: held, member }: KeysResult, { json, terminal }: Invocation): number {
	if (json) terminal.json({ schema: 1, op: 'remove', key, told: 1, of: 1, silent: [] });
	else terminal.out(`key ${key}… is not installed on ${printable(member)}: ${heldText(held)}`);
	return 0;
}

function heldText(held: KeysResult['keys']): string {
	return `${plural(held.length, 'key')}, ${held[0]?.key}… encrypts`;
}
