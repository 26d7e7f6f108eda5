// Runs each program of the manual that is followed by "It prints:", and compares its output.

import { expect, it } from 'vitest';
import { repository } from '../package/installed.ts';
import { manualPages, read } from '../support/manual.ts';
import { runInTest } from '../support/run-in-test.ts';
import { printingPrograms } from './blocks.ts';

const programs = manualPages().flatMap((page) => printingPrograms(read(page)).map((program) => ({ page, ...program })));

it.each(programs)('the program of $page prints what the page says', async ({ code, output }) => {
	const running = runInTest(process.execPath, ['--input-type=module', '--eval', code], { cwd: repository });
	expect(await running.closed, running.output).toBe(0);
	expect(running.printed).toBe(output);
});
