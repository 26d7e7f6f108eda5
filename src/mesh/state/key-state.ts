// The rule for which keys are in force when both commands and the configuration change them.

import { createHash } from 'node:crypto';
import { MAX_KEYS } from '../../wire/index.ts';
import type { StoredKeys } from './state.ts';

type Keys = readonly Uint8Array[];

export interface KeyState {
	/** In force, the primary key first. */
	readonly keys: Keys;
	/** Digests of the keys in the configuration when it was read last. */
	readonly listed: readonly string[];
	/** Digests of the keys that commands have removed, until the configuration removes them too. */
	readonly removed: readonly string[];
}

export function initialState(configured: Keys): KeyState {
	return { keys: configured, listed: configured.map((key) => digestOf(key)), removed: [] };
}

/**
 * Applies what has changed in the configuration, and keeps what commands have changed. A configuration of only unknown
 * keys replaces all keys: that is how a member that has missed a rotation is repaired.
 */
export function reconfigured(before: KeyState, configured: Keys): KeyState {
	const listed = configured.map((key) => digestOf(key));
	const inForce = before.keys.map((key) => digestOf(key));
	if (listed.join() === before.listed.join()) return before;
	const isUsable = (id: string): boolean => !before.removed.includes(id);
	const isKept = (id: string): boolean => listed.includes(id) || !before.listed.includes(id);
	const removed = before.removed.filter(isKept);
	if (listed.every((id) => isUsable(id) && !inForce.includes(id))) return { keys: configured, listed, removed };
	const [first, current] = [listed[0]!, inForce[0]!];
	const primary = isUsable(first) && first !== before.listed.find(isUsable) ? first : current;
	const ids = [...new Set([primary, ...listed, ...inForce])].filter((id) => isUsable(id) && isKept(id));
	if (ids.length === 0) ids.push(current);
	while (ids.length > MAX_KEYS) ids.splice(ids.at(-1) === current ? -2 : -1, 1);
	const keys = ids.map((id) => configured[listed.indexOf(id)] ?? before.keys[inForce.indexOf(id)]!);
	return { keys, listed, removed };
}

/** Undefined if the configuration alone gives the same state. */
export function storedKeys({ keys, listed, removed }: KeyState, configured: Keys): StoredKeys | undefined {
	if (removed.length === 0 && digestOf(...keys) === digestOf(...configured)) return undefined;
	const installed = keys.map((key) => Buffer.from(key).toString('base64'));
	return { configured: digestOf(...configured), installed, listed, removed };
}

/** The state at the start of a process. */
export function restoredState(stored: StoredKeys | undefined, configured: Keys): KeyState {
	const listed = stored && (stored.listed ?? listedBefore(stored, configured));
	if (!stored || !listed) return initialState(configured);
	const keys = stored.installed.map((key) => new Uint8Array(Buffer.from(key, 'base64')));
	const { removed = listed.filter((id) => !keys.some((key) => digestOf(key) === id)) } = stored;
	return reconfigured({ keys, listed, removed }, configured);
}

/** Earlier versions stored one digest of all configured keys, which identifies them if keys were only added around them. */
function listedBefore(stored: StoredKeys, configured: Keys): readonly string[] | undefined {
	const slices = configured.flatMap((_, start) => configured.map((_, last) => configured.slice(start, last + 1)));
	return slices.find((keys) => digestOf(...keys) === stored.configured)?.map((key) => digestOf(key));
}

export function digestOf(...keys: Keys): string {
	const hash = createHash('sha256');
	for (const key of keys) hash.update(Uint8Array.of(key.length)).update(key);
	return hash.digest('hex');
}
