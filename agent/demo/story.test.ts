// The event descriptions of the demo.

import { describe, expect, it } from 'vitest';
import { explainWhy } from '../../src/status/index.ts';
import type { Why } from '../../src/swim/index.ts';
import { captured } from '../../test/support/captured-terminal.ts';
import { eventText, movedText } from './story.ts';

const { terminal } = captured({ env: { LANG: 'C.UTF-8' } });
const line = (fields: object) => ({ time: '', event: 'state', node: 'demo-0', member: 'demo-2', ...fields });

describe('eventText', () => {
	it.each([
		[{ to: 'suspect', reason: 'no ack in 100ms' }, '◐ demo-2   suspect    it does not answer'],
		[{ to: 'dead', reason: 'not refuted in 5.0s' }, '✕ demo-2   dead       it did not answer in time'],
		[{ to: 'left', reason: 'it left gracefully' }, '○ demo-2   left       it left gracefully'],
		[{ event: 'confirmed', reason: 'by demo-1; waits 2.0s' }, '◐ demo-2   confirmed  it does not answer demo-1 either'],
		[
			{ event: 'refuted', reason: 'suspected by demo-1, refuted with incarnation 221149591' },
			'● demo-2   refuted    it was suspected, and has announced that it is alive',
		],
		[{ event: 'ready' }, undefined],
		[{ to: 'none' }, undefined],
	])('%j', (fields, text) => {
		expect(eventText(line(fields), terminal)).toBe(text);
	});

	const probe = { code: 'probe-failed', helpers: ['demo-1'], nacks: 1, stream: true };
	const expired = { code: 'not-refuted', suspectedAt: 0, confirmedBy: ['demo-0'] };

	it.each([
		['suspect', { ...probe, connectionLost: true, streamAnswer: 'closed' }, 'its port refuses connections'],
		['suspect', { ...probe, streamAnswer: 'accepted' }, 'it does not answer'],
		['suspect', { code: 'heard', by: 'demo-1' }, 'it does not answer demo-1'],
		['dead', { ...expired, refusedBy: ['demo-0', 'demo-1'] }, 'its process has ended'],
		['dead', expired, 'it did not answer in time'],
		['dead', { code: 'heard', by: 'demo-1' }, 'another member has declared it dead'],
		['alive', { code: 'refuted' }, 'it answers again'],
		['alive', { code: 'heard' }, 'it joined'],
		['alive', { code: 'returned' }, 'it came back'],
	])('gives one plain cause for %s after %j', (to, why, cause) => {
		const text = eventText(line({ to, reason: explainWhy(why as Why) }), terminal);
		expect(text?.split(/ {2,}/).at(-1)).toBe(cause);
	});
});

describe('movedText', () => {
	const shares = (...entries: [string, number][]) => new Map(entries);

	it('reports the share of keys that moved and their new owners', () => {
		const before = shares(['demo-0', 0.33], ['demo-1', 0.33], ['demo-2', 0.34]);
		expect(movedText(before, shares(['demo-0', 0.5], ['demo-1', 0.5]))).toBe(
			'34.0% of keys move: demo-0 +17.0%, demo-1 +17.0%; every key has an owner',
		);
	});

	it('reports nothing if no keys moved', () => {
		const same = shares(['demo-0', 1]);
		expect(movedText(same, same)).toBeUndefined();
	});
});
