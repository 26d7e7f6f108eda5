// Tests the formatting of evidence for the inspector.

import { describe, expect, it } from 'vitest';
import { clock } from '../../src/base/index.ts';
import type { WhyDocument } from '../../src/status/index.ts';
import { isLater, pathsOf, stepsOf } from './why.ts';

const at = (second: string): string => `2026-11-22T14:02:${second}Z`;
const why: WhyDocument = {
	schema: 1,
	member: 'longbow-17',
	state: 'suspect',
	since: at('32.004'),
	deadAt: at('37.004'),
	likely: { code: 'process', text: '' },
	timeline: [
		{ at: at('31.804'), kind: 'probe', by: null, title: 'probe #1', text: 'no ack in 100ms' },
		{ at: at('32.004'), kind: 'suspect', by: 'longbow-07', title: 'suspected', text: '' },
		{ at: at('33.904'), kind: 'now', by: null, title: 'now', text: '' },
		{ at: at('37.004'), kind: 'expected', by: null, title: 'dead', text: 'unless it refutes' },
	],
	probe: {
		number: 1,
		at: at('31.804'),
		ackTimeoutMs: 100,
		helpers: [
			{ name: 'longbow-03', answer: 'nack' },
			{ name: 'longbow-21', answer: null },
		],
		stream: false,
	},
	observer: { name: 'longbow-07', at: at('33.904'), health: 0, healthMax: 7, stalls: 0, probes: 9, probesFailed: 1 },
	next: [],
};
const steps = stepsOf(why, clock(true));

describe('inspector evidence', () => {
	it('formats timeline steps and emphasizes state changes and the current time', () => {
		expect(steps.map(({ mark, title, text, strong }) => [mark, title, text, strong])).toEqual([
			['fact', 'Probe #1', 'no ack in 100 ms', false],
			['suspect', 'Suspected', '', true],
			['now', 'Now', '', true],
			['dead', 'Dead', 'unless it refutes', false],
		]);
	});

	it.each([
		['suspect', '32.500', false],
		['suspect', '32.000', true],
		['alive', '32.500', true],
	] as const)('is later than a page that was paused in the state %s at %s: %s', (state, second, later) => {
		expect(isLater(why, state, Date.parse(at(second)))).toBe(later);
	});

	it('describes the failed probe and marks unresponsive helpers', () => {
		const paths = pathsOf(why);
		expect(paths).toMatchObject({
			target: 'longbow-17',
			direct: 'no ack in 100 ms',
			helpers: [
				{ name: 'longbow-03', answer: 'nack' },
				{ name: 'longbow-21', answer: 'silent' },
			],
		});
		expect(pathsOf({ ...why, probe: null })).toBeUndefined();
	});
});
