// Finds the methods of `events` and `delegate` that would never be called. All are optional, so nothing else fails.

import type { MeshOptions } from '../api/mesh.ts';
import { isThenable } from '../runtime/thenable.ts';

type DelegateOption = 'events' | 'delegate';

const METHODS: { readonly [Option in DelegateOption]: readonly (keyof NonNullable<MeshOptions[Option]>)[] } = {
	events: ['notifyJoin', 'notifyLeave', 'notifyUpdate', 'notifyRestart'],
	delegate: ['attach', 'userMessage', 'localState', 'remoteState', 'ackPayload', 'removed', 'leaving'],
};
const MEMBERLIST_NAMES: Readonly<Record<string, string>> = {
	userMessage: 'NotifyMsg',
	remoteState: 'MergeRemoteState',
};

export function delegateWarnings(options: MeshOptions): string[] {
	return (['events', 'delegate'] as const).flatMap((option) =>
		problemsOf(option, options).map((problem) => `${option}: ${problem}`),
	);
}

function problemsOf(option: DelegateOption, options: MeshOptions): string[] {
	const given = options[option];
	if (given === undefined) return [];
	const has = (method: string): boolean => method in given || Reflect.get(given, method) !== undefined;
	const names = methodNames(given);
	const misspelled = METHODS[option].flatMap((method) => {
		const name = names.find((each) => isOtherSpelling(each, method));
		return name === undefined || has(method) ? [] : [`${name} is never called; rename it to ${method}`];
	});
	if (misspelled.length > 0) return misspelled;
	// An object without methods is meant to do nothing.
	if (names.length === 0 || METHODS[option].some(has)) return [];
	if (isThenable(given)) return ['a promise is never called; await it'];
	const other = option === 'events' ? 'delegate' : 'events';
	const misplaced = METHODS[other].find(has);
	if (misplaced === undefined) return [`it is never called; give it one of the methods ${METHODS[option].join(', ')}`];
	return given === options[other] ? [] : [`${misplaced} is never called here; pass the object as the option ${other}`];
}

function isOtherSpelling(name: string, method: string): boolean {
	return [method, MEMBERLIST_NAMES[method]].some((each) => each?.toLowerCase() === name.toLowerCase());
}

/** Includes inherited methods, except those of every object. Calls no getter. */
function methodNames(object: object | null): string[] {
	if (object === null) return [];
	const own = Object.entries(Object.getOwnPropertyDescriptors(object))
		.filter(([name, { value }]) => typeof value === 'function' && !(name in Object.prototype))
		.map(([name]) => name);
	return [...own, ...methodNames(Object.getPrototypeOf(object))];
}
