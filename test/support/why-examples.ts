// Checks the examples in docs/why.md against the conclusions that a test file has produced.

import { expect } from 'vitest';
import { whyDocument } from '../../src/status/index.ts';
import { read, rowsUnder } from './manual.ts';

const conclusions = new Map<string, Set<string>>();

/** Numbers and durations depend on protocol timing. */
const withoutNumbers = (text: string): string => text.replace(/\d+(?:\.\d+)?(?:ms|s)?/g, 'N');

/** `whyDocument`, which also records the conclusion. */
export const recordedWhy: typeof whyDocument = (...args) => {
	const document = whyDocument(...args);
	if (document) {
		const { code, text } = document.likely;
		conclusions.set(code, (conclusions.get(code) ?? new Set<string>()).add(withoutNumbers(text)));
	}
	return document;
};

/** An ellipsis in an example stands for omitted text. */
function patternOf(example: string): RegExp {
	const literal = withoutNumbers(example).replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
	return new RegExp(`^${literal.replace(/ ?… ?/g, '.+')}$`, 'm');
}

/** Expects that the earlier tests of this file have produced every example in a section of the page. */
export function expectExamples(heading: string): void {
	const rows = rowsUnder(read('docs/why.md'), heading);
	expect(rows).not.toEqual([]);
	for (const [code, , example] of rows)
		expect.soft([...(conclusions.get(code!) ?? [])].join('\n'), code).toMatch(patternOf(example!));
}
