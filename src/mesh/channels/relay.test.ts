// What a helper forwards, and what the recipient of a detour accepts.

import { expect, it } from 'vitest';
import { type Detour, DetourContent, DetourLeg, readDetour, writeDetour } from '../../wire/index.ts';
import { CHANNEL_LIMITS } from './limits.ts';
import { Relay, type RelayParts } from './relay.ts';

const BATCH: Detour = { leg: DetourLeg.toHelper, content: DetourContent.batch, name: 'b', data: new Uint8Array(50) };

/** The member h, whose view also has a and b. */
function helper() {
	const sent: [string, Detour][] = [];
	const rejected: string[] = [];
	const clock = { ms: 0, now: () => clock.ms };
	const route = (name: string) => (['a', 'b', 'h'].includes(name) ? { address: name } : undefined);
	const relay = new Relay({
		port: { name: 'h', packetRoom: 100, route, countRejected: (code: string) => rejected.push(code) },
		scope: { runtime: { clock } },
		send: ({ address }: { address: string }, body: Uint8Array) => sent.push([address, readDetour(body)]),
	} as unknown as RelayParts);
	const receive = (changes: Partial<Detour> = {}) => relay.receive('a', writeDetour({ ...BATCH, ...changes }));
	return { sent, rejected, clock, receive };
}

it('forwards a packet to the member that it names, with the name of its sender', () => {
	const { sent, receive } = helper();
	expect(receive()).toBeUndefined();
	expect(sent).toEqual([['b', { ...BATCH, leg: DetourLeg.fromHelper, name: 'a' }]]);
});

it('takes a forwarded packet, and does not forward it again', () => {
	const { sent, receive } = helper();
	expect(receive({ leg: DetourLeg.fromHelper })).toMatchObject({ sender: 'b', helper: 'a', data: BATCH.data });
	expect(sent).toEqual([]);
});

it.each([
	['for a non-member', { name: 'x' }, 'unknown-member'],
	['for the helper itself', { name: 'h' }, 'unknown-member'],
	['for its own sender', { name: 'a' }, 'unknown-member'],
	['from a non-member', { name: 'x', leg: DetourLeg.fromHelper }, 'unknown-member'],
	['from the recipient itself', { name: 'h', leg: DetourLeg.fromHelper }, 'unknown-member'],
	['that is too large to forward', { data: new Uint8Array(97) }, 'too-large'],
])('attack: rejects a detour %s', (_, changes, code) => {
	const { sent, rejected, receive } = helper();
	expect([receive(changes), sent, rejected]).toEqual([undefined, [], [code]]);
});

it('attack: forwards a limited number of packets in a second, and queues none', () => {
	const { sent, rejected, clock, receive } = helper();
	for (let count = 0; count < CHANNEL_LIMITS.forwardsPerSecond + 2; count++) receive();
	clock.ms += 1_000;
	receive();
	expect([sent.length, rejected]).toEqual([CHANNEL_LIMITS.forwardsPerSecond + 1, ['too-many', 'too-many']]);
});
