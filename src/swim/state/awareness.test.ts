// Tests the local health score (Lifeguard §IV-A) against values computed by memberlist.
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { Awareness } from './awareness.ts';

interface Formulas {
	readonly awareness_max8_sequence: readonly { delta: number; score: number; scaled_1s_ms: number }[];
}
const formulas: Formulas = JSON.parse(
	readFileSync(new URL('../../../test/golden/vectors/formulas.json', import.meta.url), 'utf8'),
);

describe('Lifeguard §IV-A: local health', () => {
	it("matches memberlist's score after each change", () => {
		const awareness = new Awareness(8);
		for (const { delta, score, scaled_1s_ms } of formulas.awareness_max8_sequence) {
			awareness.apply(delta);
			expect(awareness.score).toBe(score);
			expect(awareness.scale(1_000)).toBe(scaled_1s_ms);
		}
	});

	it('starts at 0 and stays between 0 and max - 1', () => {
		const awareness = new Awareness(3);
		expect(awareness.score).toBe(0);
		awareness.apply(-1);
		expect(awareness.score).toBe(0);
		awareness.apply(99);
		expect(awareness.score).toBe(2);
	});

	it('never scales timeouts when the maximum is 1', () => {
		const awareness = new Awareness(1);
		awareness.apply(5);
		expect(awareness.scale(200)).toBe(200);
	});
});
