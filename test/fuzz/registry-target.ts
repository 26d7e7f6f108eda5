// The fuzz target for the records of registries: their decoder, and the copy that a reader builds from them.

import { Entries, type Stored } from '../../src/mesh/registries/entries.ts';
import { Peer } from '../../src/mesh/registries/peer.ts';
import { decodeRegistryRecord, encodeRecord } from '../../src/mesh/registries/protocol.ts';
import type { Scope } from '../../src/mesh/runtime/scope.ts';

const SESSION = 7;
/** Separates the records of one input. */
const END = Buffer.from([0]);
const slice = { type: 'slice', to: SESSION, snapshot: 9 } as const;

const RECORDS = [
	encodeRecord('online', { type: 'open', session: 3, read: true, room: 500 }),
	encodeRecord('online', { type: 'accept', to: SESSION, session: 3, read: false }),
	encodeRecord('online', { type: 'decline', to: SESSION }),
	encodeRecord('online', { ...slice, index: 0, number: 3, last: false }, ['[1,1,"a",{"n":[1]}]', '[3,2,"a"]']),
	encodeRecord('online', { type: 'change' }, ['[4,4,"b",null]']),
	encodeRecord('online', { ...slice, index: 1, number: 4, last: true }, ['[4,4,"b",null]']),
	encodeRecord('online', { type: 'change' }, ['[5,1]']),
	encodeRecord('online', { ...slice, index: 0, number: 6, last: true }, ['[3,2,"a"]', '[6,4,"b",2]']),
].map((record) => Buffer.concat([record, END]));

/** Has one session, and no time. */
const scope = {
	runtime: { random: { uint32: () => SESSION }, clock: { now: () => 0 } },
	sleep: () => new Promise(() => undefined),
} as unknown as Scope;

function run(bytes: Uint8Array): void {
	const held = { bytes: 0 };
	const reported = new Set<Stored>();
	const report = (before: Iterable<Stored>, after: Iterable<Stored>): void => {
		for (const stored of before) if (!reported.delete(stored)) throw new Error('removes an entry twice');
		for (const stored of after) reported.add(stored);
	};
	const own = { lines: new Map([[1, '[1,1,"a"]']]), entries: new Entries('a', 1), number: 1 };
	const ignored = { send: async () => undefined, follow: () => true, warnUnsynced: () => undefined, subject: '' };
	const peer = new Peer({ scope, read: true, own, held, report, ...ignored }, 'b');
	for (const text of Buffer.from(bytes).toString('latin1').split('\0')) {
		const record = decodeRegistryRecord(Buffer.from(text, 'latin1'));
		if (record) peer.receive(1, record);
	}
	const listed = [...(peer.listed?.byKey.keys() ?? [])].flatMap((key) => peer.listed!.get(key));
	if (listed.length !== reported.size) throw new Error(`lists ${listed.length} of ${reported.size} entries`);
	peer.end();
	if (held.bytes !== 0 || reported.size > 0) throw new Error(`holds ${held.bytes} bytes after the end`);
}

export const REGISTRY_TARGET = { name: 'registry', seeds: [...RECORDS, Buffer.concat(RECORDS)], run };
