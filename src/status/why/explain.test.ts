// Tests the texts for state changes and durations.
import { describe, expect, it } from 'vitest';
import { durationText } from '../../base/index.ts';
import type { Why } from '../../swim/index.ts';
import { explainWhy } from '../index.ts';

function probeFailed(helpers: readonly string[], nacks: number, stream = false): Why {
	return { code: 'probe-failed', sentAt: 1_000, helpers, nacks, stream };
}

describe('explainWhy', () => {
	it.each<[Why, string]>([
		[{ code: 'started' }, 'this node started'],
		[{ code: 'heard' }, 'learned by gossip'],
		[{ code: 'heard', by: 'c' }, 'learned by gossip, suspected by c'],
		[probeFailed(['b', 'c', 'd'], 2), 'no ack in 100ms; 2 of 3 helpers could not reach it either'],
		[probeFailed(['b', 'c', 'd'], 3), 'no ack in 100ms; none of 3 helpers could reach it either'],
		[probeFailed(['b', 'c', 'd'], 0, true), 'no ack in 100ms, no answer on TCP; none of 3 helpers answered'],
		[
			{ ...probeFailed(['b'], 1, true), streamAnswer: 'closed' } as Why,
			'no ack in 100ms, TCP refused, though it answered before; b could not reach it either',
		],
		[
			{ ...probeFailed(['b'], 1, true), streamAnswer: 'refused' } as Why,
			'no ack in 100ms, TCP refused, perhaps by a firewall; b could not reach it either',
		],
		[
			{ ...probeFailed(['b'], 1, true), streamAnswer: 'accepted' } as Why,
			'no ack in 100ms, TCP accepted without an answer; b could not reach it either',
		],
		[
			{ code: 'not-refuted', suspectedAt: 5_900, confirmedBy: ['a'], refusedBy: ['a', 'b', 'c'] },
			'not refuted in 100ms; its host refused TCP to a, b and c',
		],
		[probeFailed(['b'], 1), 'no ack in 100ms; b could not reach it either'],
		[probeFailed(['b'], 0), 'no ack in 100ms; helper b did not answer either'],
		[probeFailed([], 0), 'no ack in 100ms; there was no other member to ask'],
		[
			{ code: 'not-refuted', suspectedAt: 1_000, confirmedBy: ['a', 'b', 'c', 'd', 'e'] },
			'not refuted in 5.0s, confirmed by 4',
		],
		[{ code: 'not-refuted', suspectedAt: 1_000, confirmedBy: ['a', 'b'] }, 'not refuted in 5.0s, confirmed by b'],
		[
			{ code: 'not-refuted', suspectedAt: 1_000, confirmedBy: ['a'] },
			'not refuted in 5.0s, not confirmed by other members',
		],
		[
			{ code: 'not-refuted', suspectedAt: 1_000, confirmedBy: ['a'], silent: true },
			'silent for 5.0s together with most members; dead only in the view of this node',
		],
		[{ code: 'refuted' }, 'it refuted'],
		[{ code: 'returned' }, 'it came back'],
		[{ code: 'left' }, 'it left gracefully'],
		[{ code: 'removed' }, 'it was dead and is now marked as left, by a command or by its own late leave message'],
		[{ code: 'forgotten' }, 'removed from the member list after some time, or to make room for other members'],
	])('%j', (why, text) => {
		expect(explainWhy(why, { at: 6_000, ackTimeoutMs: 100 })).toBe(text);
	});

	it('omits durations that the context does not provide', () => {
		expect(explainWhy(probeFailed(['b', 'c'], 1))).toBe('no ack; 1 of 2 helpers could not reach it either');
		expect(explainWhy({ code: 'not-refuted', suspectedAt: 0, confirmedBy: ['a', 'b'] })).toBe(
			'not refuted in time, confirmed by b',
		);
	});
});

describe('durationText', () => {
	it.each([
		[-5, '0ms'],
		[0, '0ms'],
		[99.6, '100ms'],
		[999, '999ms'],
		[3_149, '3.1s'],
		[59_949, '59.9s'],
		[59_951, '1m'],
		[90_000, '1m30s'],
		[3_599_900, '1h'],
		[5_400_000, '1h30m'],
		[86_400_000 * 6 + 3_600_000 * 4 + 59_000, '6d4h'],
	])('%d ms is %s', (ms, text) => {
		expect(durationText(ms)).toBe(text);
	});
});
