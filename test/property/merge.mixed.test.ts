// Member updates form a join-semilattice, so neither their order nor their repetition matters.

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { seededRandom, utf8 } from '../../src/base/index.ts';
import {
	type Codec,
	IdentityPool,
	isLive,
	type Member,
	Memberlist,
	type MemberState,
	resolveConfig,
	STATE_NAMES,
} from '../../src/swim/index.ts';
import { createCodec } from '../../src/wire/index.ts';
import { runsOfSuite } from '../support/slow.ts';

const codec: Codec = createCodec({ packetBytes: 1_400 });
const identities = new IdentityPool((meta) => codec.decodeTags(meta));

interface Update {
	readonly about: string;
	readonly state: MemberState;
	readonly incarnation: number;
	/** Selects one of several payloads of the member. */
	readonly payload: number;
	readonly by: string;
}

const SUBJECTS = ['m1', 'm2'];
const ACCUSERS = ['accuser-1', 'accuser-2'];
const FROM = { host: '10.0.0.99', port: 7946 };

function identityOf(name: string, payload: number): ReturnType<IdentityPool['identity']> {
	return identities.identity({
		name: utf8(name),
		addr: Uint8Array.of(10, 1, payload >> 1, 1),
		port: 7946,
		meta: codec.encodeTags({ lb: '1', v: String(payload) }),
		vsn: Uint8Array.of(1, 5, 2, 0, 0, 0),
	});
}

function encode({ about, state, incarnation, payload, by }: Update): Uint8Array {
	if (state === 'alive') return codec.alive(identityOf(about, payload), incarnation);
	if (state === 'suspect') return codec.suspect(utf8(about), incarnation, utf8(by));
	return codec.dead(utf8(about), incarnation, utf8(state === 'left' ? about : by));
}

function receive(machine: Memberlist, message: Uint8Array): void {
	const packet = codec.packet();
	packet.message(message);
	machine.step(0, { type: 'packet', from: FROM, bytes: packet.finish({ crc: false }) });
}

/** A state machine that knows the accusers and `known`, and has received the updates in this order. */
function viewOf(updates: readonly Update[], known: readonly string[]): Memberlist {
	const config = resolveConfig({ name: 'observer', streams: false });
	const machine = new Memberlist({ config, codec, identities, random: seededRandom(1) });
	machine.step(0, { type: 'start', advertise: { host: '10.0.0.1', port: 7946 }, incarnation: 1 });
	for (const name of [...ACCUSERS, ...known]) receive(machine, codec.alive(identityOf(name, 0), 1));
	for (const item of updates) receive(machine, encode(item));
	return machine;
}

function snapshot(machine: Memberlist): unknown {
	return { digest: machine.digest, members: machine.members().map(look) };
}

/**
 * The digest and the live members. For unknown members a suspicion is ignored and a death is hidden, so the suspect
 * state and the listed dead may depend on the order. The set of live members must not.
 */
function liveSnapshot(machine: Memberlist): unknown {
	const live = machine.members().filter(isLive);
	return { digest: machine.digest, members: live.map((member) => look({ ...member, state: 'alive' })) };
}

function look({ name, state, incarnation, address, tags }: Member): unknown {
	return { name, state, incarnation, address, tags };
}

function updateOf(states: readonly MemberState[]): fc.Arbitrary<Update> {
	return fc.record({
		about: fc.constantFrom(...SUBJECTS),
		state: fc.constantFrom(...states),
		incarnation: fc.integer({ min: 1, max: 4 }),
		payload: fc.integer({ min: 0, max: 3 }),
		by: fc.constantFrom(...ACCUSERS),
	});
}

/** Generates a list of updates, and a shuffled copy with repetitions. */
function inTwoOrders(updates: fc.Arbitrary<Update[]>): fc.Arbitrary<readonly [Update[], Update[]]> {
	return updates.chain((items) => {
		const shuffled = fc.shuffledSubarray(items, { minLength: items.length });
		const repeated = items.length === 0 ? fc.constant([]) : fc.array(fc.constantFrom(...items), { maxLength: 6 });
		return fc.tuple(
			fc.constant(items),
			fc.tuple(repeated, shuffled, repeated).map((parts) => parts.flat()),
		);
	});
}

describe('merging is commutative and idempotent', () => {
	it('updates about known members give the same view and digest in any order', async () => {
		await fc.assert(
			fc.property(
				inTwoOrders(fc.array(updateOf(['alive', 'alive', 'suspect', 'dead', 'left']), { maxLength: 12 })),
				([one, other]) => {
					expect(snapshot(viewOf(other, SUBJECTS))).toEqual(snapshot(viewOf(one, SUBJECTS)));
				},
			),
			runsOfSuite(3_000),
		);
	});

	it('updates about unknown members give the same live members and digest in any order', async () => {
		// An accuser has seen the member alive at that incarnation, so include that update too.
		const closed = fc
			.array(updateOf(['alive', 'suspect', 'dead', 'left']), { maxLength: 8 })
			.map((items) =>
				items.flatMap((item): Update[] => (item.state === 'alive' ? [item] : [item, { ...item, state: 'alive' }])),
			);
		await fc.assert(
			fc.property(inTwoOrders(closed), ([one, other]) => {
				expect(liveSnapshot(viewOf(other, []))).toEqual(liveSnapshot(viewOf(one, [])));
			}),
			runsOfSuite(2_000),
		);
	});

	it('the view holds the maximum state and the maximum payload of each member', async () => {
		await fc.assert(
			fc.property(fc.array(updateOf(['alive', 'suspect', 'dead', 'left']), { maxLength: 12 }), (updates) => {
				const machine = viewOf(updates, SUBJECTS);
				for (const name of SUBJECTS) {
					const about = [
						{ state: 'alive', incarnation: 1, payload: 0 },
						...updates.filter((item) => item.about === name),
					];
					const greatest = about.toSorted((a, b) => rank(a) - rank(b)).at(-1)!;
					const said = about
						.filter(({ state }) => state === 'alive')
						.toSorted((a, b) => a.incarnation - b.incarnation || a.payload - b.payload)
						.at(-1)!;
					expect(machine.member(name)).toMatchObject({
						state: greatest.state,
						incarnation: greatest.incarnation,
						tags: { v: String(said.payload) },
					});
				}
			}),
			runsOfSuite(1_000),
		);
	});
});

function rank({ state, incarnation }: { readonly state: string; readonly incarnation: number }): number {
	return incarnation * 4 + STATE_NAMES.indexOf(state as MemberState);
}
