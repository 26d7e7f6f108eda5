// Runs a code block of the manual. test/manual/blocks.test.ts finds the calls of these functions, by their literal arguments.

import { transformSync } from 'esbuild';
import { blocksIn, otherBlocksIn } from '../manual/blocks.ts';
import { read } from './manual.ts';

function onlyWith(page: string, text: string, all: readonly string[]): string {
	const blocks = all.filter((code) => code.includes(text));
	if (blocks.length !== 1) throw new Error(`${page} has ${blocks.length} blocks with ${JSON.stringify(text)}`);
	return blocks[0]!;
}

/** The only shell, YAML, JSON or PromQL block of the page that contains the text. It ends with a line break. */
export function blockOf(page: string, text: string): string {
	return onlyWith(page, text, otherBlocksIn(read(page)));
}

/** The only JavaScript or TypeScript block of the page that contains the text. */
export function sampleOf(page: string, text: string): string {
	const blocks = blocksIn(page, read(page)).map(({ code }) => code);
	return onlyWith(page, text, blocks);
}

/**
 * Runs that block, with `scope` in place of its imports and of the names that it does not define.
 * Resolves to the value of the expression `result`, which can use the names that the block defines.
 */
export function runSample<Result = void>(
	page: string,
	text: string,
	scope: Record<string, unknown>,
	result = 'undefined',
): Promise<Result> {
	const body = sampleOf(page, text).replace(/^import .*$|^export (?=const|function|async|class)/gm, '');
	const { code } = transformSync(`(async () => {\n${body}\n;return ${result}\n})()`, { loader: 'ts' });
	return new Function(...Object.keys(scope), `return ${code}`)(...Object.values(scope));
}
