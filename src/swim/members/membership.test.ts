// Which updates change the view, and which are passed on.

import { describe, expect, it, vi } from 'vitest';
import { PEER_META, recordOf, TestView } from '../../../test/support/machine-context.ts';
import { utf8 } from '../../base/bytes.ts';
import type { PacketHandler } from '../codec.ts';
import type { IdentityFields } from '../state/identity.ts';
import { Contact } from '../state/member-table.ts';

describe('an alive message', () => {
	it.each<[string, Partial<IdentityFields>]>([
		['an empty name', { name: utf8('') }],
		['a name of 256 bytes', { name: utf8('x'.repeat(256)) }],
		['the protocol version 0', { vsn: Uint8Array.of(0, 5, 2, 0, 0, 0) }],
		['an address of 5 bytes', { addr: new Uint8Array(5) }],
		['the port 0', { port: 0 }],
		['a Meta of 513 bytes', { meta: new Uint8Array(513) }],
	])('with %s is rejected', (_, changes) => {
		expect(new TestView(2).alive(2, 1, changes)).toBe('rejected');
	});

	it('is accepted with the longest name, address and Meta, but not with the incarnation 0', () => {
		const longest = { name: utf8('x'.repeat(255)), addr: new Uint8Array(16).fill(1), meta: new Uint8Array(512) };
		expect([0, 1].map((incarnation) => new TestView(2).alive(2, incarnation, longest))).toEqual(['rejected', 'new']);
	});

	it.each<[string, string, number, Partial<IdentityFields>]>([
		['nothing new', 'known', 1, {}],
		['a higher incarnation', 'new', 2, {}],
		['a greater address', 'new', 1, { addr: Uint8Array.of(10, 0, 0, 9) }],
		['a greater port', 'new', 1, { port: 7947 }],
		['a smaller port', 'stale', 1, { port: 7945 }],
		['a greater Meta', 'new', 1, { meta: utf8('tags') }],
	])('in a packet, with %s, is %s', (_, expected, incarnation, changes) => {
		const { context, membership } = new TestView(2);
		const { codec, identities } = context;
		const packet = codec.packet();
		packet.message(codec.alive(identities.identity(recordOf(1, changes)), incarnation));
		const results: string[] = [];
		const handler: Partial<PacketHandler> = {
			alive: (message) => results.push(membership.applyAlive(message, 'gossip', undefined)),
		};
		codec.readPacket(packet.finish({ crc: false }), handler as PacketHandler);
		expect(results).toEqual([expected]);
	});

	it('that is older than a suspicion leaves it in place, but reports the new tags', () => {
		const node = new TestView(3);
		node.accuse('suspect', 1, 2, 3);
		node.alive(1, 2, { meta: utf8('tags') });
		expect(node.stateOf(1)).toBe('suspect');
		expect(node.events('update')).toHaveLength(1);
	});

	it.each<[string, string, Partial<IdentityFields>, number]>([
		['a refutation', 'forgets', {}, Contact.none],
		['a restart', 'forgets', { processId: 7 }, Contact.none],
		['new tags of the same process', 'keeps', { meta: utf8('tags') }, Contact.listens],
	])('with %s %s that the TCP port of the member was reached', (_, _effect, changes, contact) => {
		const node = new TestView(2);
		node.context.table.contact[1] = Contact.listens;
		node.alive(1, 2, changes);
		expect(node.context.table.contact[1]).toBe(contact);
	});
});

describe('a memberlist peer that returns at a lower incarnation', () => {
	const PEER = { meta: PEER_META, port: 8000 };

	/** The member `n1` was at incarnation 5. */
	function without(how: 'dead' | 'left' | 'forgotten'): TestView {
		const node = new TestView(3);
		node.alive(1, 5, { meta: PEER_META });
		node.accuse('dead', 1, how === 'dead' ? 2 : 1, 5);
		if (how === 'forgotten') node.membership.forget(1);
		return node;
	}

	/** Delivers an alive message in a packet, and returns the suspicions that were sent, with their ports. */
	function askedAfter({ context, membership }: TestView, incarnation: number, changes: Partial<IdentityFields>) {
		const { codec, identities, outbox } = context;
		const packet = codec.packet();
		packet.message(codec.alive(identities.identity(recordOf(1, changes)), incarnation));
		const receiver: Partial<PacketHandler> = {
			alive: (message) => membership.applyAlive(message, 'gossip', undefined),
		};
		codec.readPacket(packet.finish({ crc: false }), receiver as PacketHandler);
		const asked: { port: number; incarnation: number }[] = [];
		for (const output of outbox.outputs) {
			if (output.type !== 'packet') continue;
			const peer: Partial<PacketHandler> = {
				suspect: (message) => asked.push({ port: output.to.port, incarnation: message.incarnation }),
			};
			codec.readPacket(output.bytes, peer as PacketHandler);
		}
		return asked;
	}

	it.each(['dead', 'left', 'forgotten'] as const)('is asked to refute if it is %s, and stays out until then', (how) => {
		const node = without(how);
		expect(askedAfter(node, 1, PEER)).toEqual([{ port: 8000, incarnation: 5 }]);
		expect(node.stateOf(1)).toBe(how === 'forgotten' ? 'none' : how);
		expect(node.alive(1, 6, PEER)).toBe('new');
	});

	it('is not asked while it is live', () => {
		const node = new TestView(3);
		node.alive(1, 5, PEER);
		node.alive(1, 1, PEER);
		expect(askedAfter(node, 1, PEER)).toEqual([]);
	});

	it('is not asked if it runs longbow-mesh, whose restart has a higher incarnation', () => {
		expect(askedAfter(without('left'), 1, {})).toEqual([]);
	});

	it('is asked at most 100 times a second', () => {
		const node = without('left');
		for (let i = 0; i < 150; i++) node.alive(1, 1, PEER);
		expect(node.sent()).toHaveLength(100);
		node.context.now += 1_000;
		node.alive(1, 1, PEER);
		expect(node.sent()).toHaveLength(101);
	});
});

describe('an accusation', () => {
	it('is ignored if its sender is suspect or unknown, unless the member itself leaves', () => {
		const node = new TestView(3);
		node.accuse('suspect', 2, 0);
		expect([node.accuse('dead', 1, 2), node.accuse('dead', 1, 9)]).toEqual(['rejected', 'rejected']);
		node.accuse('dead', 2, 2);
		expect([node.stateOf(1), node.stateOf(2)]).toEqual(['alive', 'left']);
	});

	it.each([
		['dead', 'none'],
		['suspect', 'alive'],
	] as const)('that an unknown member is %s leaves it %s after its older alive message', (accusation, state) => {
		const node = new TestView(2);
		node.accuse(accusation, 2, 1);
		node.alive(2, 1);
		expect(node.stateOf(2)).toBe(state);
	});

	it('in a state transfer is accepted from any sender', () => {
		const node = new TestView(2);
		node.membership.dead(utf8('n1'), 1, utf8('n9'), 'transfer', undefined);
		expect(node.stateOf(1)).toBe('dead');
	});

	it.each([
		[0, 2],
		[256, 2],
		[2, 256],
	])('with names of %i and %i bytes is rejected', (name, from) => {
		const { membership } = new TestView(2);
		expect(membership.dead(new Uint8Array(name), 1, new Uint8Array(from), 'transfer', undefined)).toBe('rejected');
	});

	it('at a higher incarnation causes no second event for a suspect', () => {
		const node = new TestView(3);
		for (const incarnation of [1, 2]) node.accuse('suspect', 1, 2, incarnation);
		expect(node.events('state')).toHaveLength(1);
	});

	it('in a state transfer does not confirm a suspicion', () => {
		const node = new TestView(5);
		node.accuse('suspect', 1, 2);
		node.membership.suspect(utf8('n1'), 1, utf8('n3'), 'transfer', undefined);
		expect(node.view.suspicions.get(1)?.accusers).toEqual(['n2']);
	});

	it('has an incarnation that leaves room for a refutation, and more for this node than for others', () => {
		const node = new TestView(3);
		const incarnation = 2 ** 30 + 2;
		expect([1, 0].map((member) => node.accuse('suspect', member, 2, incarnation))).toEqual(['rejected', 'new']);
	});

	it.each([
		['suspect', 1, 1, false],
		['suspect', 1, 2, true],
		['dead', 0, 1, true],
	] as const)('of this node (%s by n%i at %i) is reported as a retaken name: %s', (state, by, at, isRetaken) => {
		const onNameRetaken = vi.fn();
		new TestView(2, { onNameRetaken }).accuse(state, 0, by, at);
		expect(onNameRetaken.mock.calls).toEqual(isRetaken ? [[false]] : []);
	});

	it('of this node is reported as its death only if it is one', () => {
		const onDeclaredDead = vi.fn();
		const node = new TestView(2, { onDeclaredDead });
		node.accuse('suspect', 0, 1, 1);
		node.accuse('dead', 0, 1, 2);
		expect(onDeclaredDead.mock.calls).toEqual([[2]]);
	});
});

it('announces its leave, and then neither refutes nor announces itself', () => {
	const node = new TestView(2);
	node.context.phase = 'leaving';
	node.membership.leaveSelf();
	node.accuse('suspect', 0, 1);
	node.alive(0, 5);
	node.membership.announceSelf();
	expect(node.context.incarnation).toBe(1);
	expect(node.gossip()).toEqual(['dead n0']);
});

it('passes on a leave only after the announcement with the last tags has had time to arrive', () => {
	const node = new TestView(3);
	node.alive(1, 2, { meta: Uint8Array.of(1) });
	node.accuse('dead', 1, 1, 2);
	expect(node.gossip()).toEqual([]);
	node.context.now += 5;
	expect(node.gossip()).toEqual(['dead n1']);
});

it('does not pass on a suspicion that a state transfer has refuted', () => {
	const node = new TestView(3);
	node.accuse('suspect', 1, 2);
	node.membership.alive(recordOf(1), 2, 'transfer', undefined);
	expect(node.gossip()).toEqual([]);
});

it('takes a death for a suspicion only while its sender has just returned', () => {
	const node = new TestView(4);
	node.accuse('dead', 1, 0);
	node.alive(1, 2);
	node.accuse('dead', 2, 1);
	node.context.now = 5_000;
	node.accuse('dead', 3, 1);
	expect([node.stateOf(2), node.stateOf(3)]).toEqual(['suspect', 'dead']);
});

it('does not suspect a member that has left during its probe', () => {
	const node = new TestView(3);
	node.accuse('dead', 1, 1);
	node.membership.suspectByProbe(1, { code: 'probe-failed', sentAt: 0, helpers: [], nacks: 0, stream: false });
	expect(node.stateOf(1)).toBe('left');
});

describe('former members', () => {
	/** `n2` has died at the time 0, and `n1` a second later. */
	function withDeaths(): TestView {
		const node = new TestView(4);
		node.accuse('dead', 2, 0);
		node.context.now = 1_000;
		node.accuse('dead', 1, 0);
		return node;
	}

	it('make room in a full table, the oldest first, and live members never', () => {
		const node = withDeaths();
		node.view.makeRoom();
		expect([node.stateOf(1), node.stateOf(2)]).toEqual(['dead', 'none']);
		expect([node.view.makeRoom(), node.view.makeRoom()]).toEqual([true, false]);
		expect(node.stateOf(3)).toBe('alive');
	});

	it('are removed after tombstoneMs, and stale updates do not bring them back', () => {
		const node = withDeaths();
		node.context.now = node.context.config.tombstoneMs;
		node.view.reap();
		node.alive(2, 1);
		expect([1, 2, 3].map((member) => node.stateOf(member))).toEqual(['dead', 'none', 'alive']);
		expect(node.gossip()).toEqual(['dead n1']);
	});
});
