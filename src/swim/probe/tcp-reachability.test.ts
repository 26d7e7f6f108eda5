// Which nodes check the TCP port of a member.

import { expect, it } from 'vitest';
import { PEER_META, TestView } from '../../../test/support/machine-context.ts';
import type { Context } from '../state/context.ts';
import type { Stalls } from '../state/stalls.ts';
import type { Streams } from '../streams/streams.ts';
import { TcpReachability } from './tcp-reachability.ts';
import type { Watches } from './watches.ts';

function witnessesOf(context: Context, slot: number) {
	return new TcpReachability(context, {} as Streams, {} as Stalls, {} as Watches).witnessesOf(slot);
}

function watchedBy(context: Context) {
	const watched: number[] = [];
	const watches = { update: (slots: readonly number[]): void => void watched.push(...slots) };
	const streams = { ping: () => undefined };
	new TcpReachability(context, streams as unknown as Streams, {} as Stalls, watches as Watches).checkMembers();
	return watched;
}

it('selects the next three live longbow-mesh nodes by name hash', () => {
	const node = new TestView(20);
	node.accuse('dead', 3, 1);
	node.alive(20, 1, { meta: PEER_META });
	const { table } = node.context;
	const nodes = [...Array(20).keys()].filter((slot) => slot !== 3);
	for (let slot = 0; slot <= 20; slot++) {
		const distance = (other: number) => (table.identity(other).nameHash - table.identity(slot).nameHash) >>> 0;
		const others = nodes.filter((other) => other !== slot).sort((a, b) => distance(a) - distance(b));
		expect(witnessesOf(node.context, slot)).toEqual(others.slice(0, 3));
	}
});

it('watches exactly the members whose witness it is', () => {
	for (let size = 10; size <= 40; size++) {
		const node = new TestView(size);
		node.accuse('dead', 3, 1);
		const { context } = node;
		const nodes = [...Array(size).keys()].filter((slot) => slot !== 3);
		const witnessed = nodes.filter((slot) => witnessesOf(context, slot).includes(context.self));
		expect(witnessed).toHaveLength(3);
		expect(new Set(watchedBy(context))).toEqual(new Set(witnessed));
	}
});

it('lets two members with the same name hash check each other', () => {
	const node = new TestView(20);
	node.alive(91_300, 1);
	node.alive(669_846, 1);
	const { table } = node.context;
	expect(table.identity(20).nameHash).toBe(table.identity(21).nameHash);
	expect(witnessesOf(node.context, 20)[0]).toBe(21);
	expect(witnessesOf(node.context, 21)[0]).toBe(20);
});
