// Stack traces in tests name the positions in the TypeScript sources.

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { createHashRing } from '../../src/ring/index.ts';

function stackOfInvalidWeight(): string {
	try {
		createHashRing().add('a', -1);
	} catch (error) {
		return (error as Error).stack!;
	}
	throw new Error('the ring has accepted the weight');
}

/** The text of the file from the first position at which the stack trace names it. */
function textAt(stack: string, path: string): string {
	const [line, column] = stack.split(`${path}:`)[1]!.match(/\d+/g)!.map(Number);
	const lines = readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8').split('\n');
	return lines[line! - 1]!.slice(column! - 1);
}

it('a stack trace names the line and column in a source file', () => {
	expect(textAt(stackOfInvalidWeight(), 'src/ring/hash-ring.ts')).toMatch(/^new RangeError\(/);
});

it('a stack trace names the line and column in a test file', () => {
	expect(textAt(stackOfInvalidWeight(), 'test/golden/stack-traces.test.ts')).toBe("add('a', -1);");
});

it('a stack trace in the message of another error is not changed', () => {
	const stack = stackOfInvalidWeight();
	expect(new Error(stack).stack).toContain(stack);
});
