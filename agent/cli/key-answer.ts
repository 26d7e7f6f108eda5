// Texts for the results and errors of key operations.

import type { KeyOperation, KeysResult } from '../../src/serve/actions/index.ts';
import type { AgentClient } from './client.ts';
import { CliError, sentence } from './errors.ts';

export const DONE: Readonly<Record<Exclude<KeyOperation, 'list'>, string>> = {
	install: 'installed',
	use: 'used',
	remove: 'removed',
};

/** Explanations of the error codes of MeshKeys. */
const REFUSALS: Readonly<Record<string, readonly [message: string, ...hints: string[]]>> = {
	MESH_NOT_ENCRYPTED: [
		'this node does not use encryption',
		'follow docs/encryption.md#encrypt-a-running-cluster, because members with and without keys cannot communicate',
	],
	MESH_NO_SUCH_KEY: [
		'the key is not installed on this node',
		'longbow-mesh keys list --all        show the installed keys',
	],
	MESH_KEY_IN_USE: ['the key is the primary key of this node', 'longbow-mesh keys use <another key> --all'],
	MESH_STATE_FAILED: [
		'this node cannot write to its state directory',
		'free disk space or make the directory writable, then run this command again',
		'or change the keys file on every host, as described in docs/encryption.md',
	],
	MESH_TOO_MANY_KEYS: ['the keyring is full', 'longbow-mesh keys remove <old key> --all'],
};

/** The keys of the agent, and the id of the given key, which need not be installed there. */
export async function lookUp(client: AgentClient, key: string): Promise<KeysResult & { readonly key: string }> {
	const isId = key.length === ID_DIGITS;
	const answer = await asked(client.call<KeysResult>('MeshKeys', { op: 'list', ...(!isId && { key }) }));
	return { ...answer, key: isId ? key : (answer.key ?? '') };
}

export function holds({ keys }: KeysResult, id: string): boolean {
	return keys.some(({ key }) => key === id);
}

const ID_DIGITS = 4;

/** Resolves to the answer, or rejects with an explained error. */
export async function asked(answer: Promise<KeysResult>): Promise<KeysResult> {
	try {
		return await answer;
	} catch (error) {
		if (!(error instanceof CliError)) throw error;
		const [message, ...hints] = REFUSALS[error.code] ?? [];
		if (message === undefined) throw error;
		throw new CliError(message, {
			code: error.code,
			cause: error,
			hints,
			why: error.why ? sentence(error.why) : undefined,
		});
	}
}
