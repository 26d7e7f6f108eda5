// Implements `Counters`: validates the calls, and connects the parts for one name.

import { ABOVE_ZERO, durationOf, sharedBytesOf, show } from '../mesh/index.ts';
import type { RateLimitStatus } from '../status/index.ts';
import type { Counter, Counters } from './api.ts';
import { Caller } from './caller.ts';
import { Holder } from './holder.ts';
import type { Host, Hosted } from './host.ts';
import { storedKey } from './keys.ts';
import { type Check, checkTopic, decodeChecks, encodeCounters } from './protocol.ts';
import { joinRoster, whenListed } from './roster.ts';

/** The first checks wait this long for the list of holders, and are then counted here. */
const OPENING_MS = 1_000;
/** 35,000 years. Longer windows never end, so that ends stay exact integers. */
export const WINDOW_MS_MAX: number = 2 ** 50;

export function openCounters(host: Host, name: string): Hosted & { readonly api: Counters } {
	const { mesh, scope } = host;
	const registry = mesh.registry(checkTopic(name));
	const holder = new Holder(host, name);
	const caller = new Caller(host, name, holder);
	let evicted = 0;

	mesh.handle(checkTopic(name), (message) => {
		const now = host.now();
		return encodeCounters(decodeChecks(sharedBytesOf(message)).map((check) => holder.apply(check, now)));
	});
	joinRoster(host, registry, holder);

	let opening: Promise<void> | undefined = scope.within(OPENING_MS, whenListed(registry)).then(() => {
		opening = undefined;
	});
	const ask = (type: Check['type'], key: string, amount = 0, ms = 0): Promise<Counter> => {
		if (typeof key !== 'string') throw new TypeError(`${type}: the key ${show(key)} is not a string`);
		const check = { type, key: storedKey(key), amount, ms };
		return opening ? opening.then(() => caller.ask(check)) : caller.ask(check);
	};

	return {
		api: {
			add: async (key, amount, windowMs) =>
				ask('add', key, amountOf(amount), windowMs === undefined ? 0 : windowOf('add: windowMs', windowMs)),
			get: async (key) => ask('get', key),
			expire: async (key, ms) => ask('expire', key, 0, windowOf('expire: ms', ms)),
			reset: async (key) => ask('reset', key),
		},
		table: holder.table,
		noteEvicted(keys) {
			evicted += keys;
		},
		get status(): RateLimitStatus {
			const holders = registry.members('holds');
			return { name, holders, keys: holder.table.size, evicted, checks: { ...caller.checks } };
		},
	};
}

function amountOf(amount: number): number {
	if (Number.isSafeInteger(amount)) return amount;
	const Failure = typeof amount === 'number' ? RangeError : TypeError;
	throw new Failure(`add: the amount ${show(amount)} is not a whole number, as in add(key, 1, 60_000)`);
}

function windowOf(option: string, value: unknown): number {
	const ms = durationOf(option, value, ABOVE_ZERO, Number.POSITIVE_INFINITY);
	return ms > WINDOW_MS_MAX ? Number.POSITIVE_INFINITY : Math.ceil(ms);
}
