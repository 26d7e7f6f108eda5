// A copy of a member's entries is always a state that their owner has had.

import { expect, it, onTestFinished } from 'vitest';
import { testScope } from '../../../test/support/scope.ts';
import { Entries } from './entries.ts';
import { Peer, type PeerHost } from './peer.ts';
import { decodeLine, type Header } from './protocol.ts';

/** Passes these slices of a snapshot with three slices to a new reader, and returns the keys that it lists. */
function keysAfter(indexes: readonly number[]): string[] {
	const scope = testScope();
	onTestFinished(() => scope.close());
	const sent: Header[] = [];
	const host: PeerHost = {
		scope,
		subject: 'the registry',
		read: true,
		own: { lines: new Map(), entries: new Entries('a', 1), number: 0 },
		held: { bytes: 0 },
		send: async (_, header) => void sent.push(header),
		report: () => undefined,
		follow: () => true,
		warnUnsynced: () => undefined,
	};
	const peer = new Peer(host, 'b');
	peer.receive(1, { type: 'open', session: 1, read: false, registry: 'r', lines: [] });
	const { session } = sent.find((header) => header.type === 'accept')!;
	for (const index of indexes) {
		const header = { type: 'slice', to: session, snapshot: 1, index, number: 3, last: index === 2 } as const;
		const line = decodeLine(JSON.stringify([index + 1, index + 1, `key ${index}`]));
		peer.receive(1, { ...header, registry: 'r', lines: [line] });
	}
	return [...(peer.listed?.byKey.keys() ?? [])];
}

it('lists a snapshot only if all its slices have arrived', () => {
	expect(keysAfter([0, 1, 2])).toEqual(['key 0', 'key 1', 'key 2']);
	expect(keysAfter([0, 1])).toEqual([]);
	expect(keysAfter([0, 2])).toEqual([]);
});
