// Runs each program of the manual that is followed by "It prints:", and compares its output.

import { describe, expect, it } from 'vitest';
import { repository } from '../package/installed.ts';
import { read } from '../support/manual.ts';
import { runInTest } from '../support/run-in-test.ts';

const PROGRAM = /^```js\n((?:(?!```).*\n)+)```\n\nIt prints:\n\n```text\n([^`]+)```$/m;

describe('the first program prints what its page says', () => {
	it.each([
		'docs/guide/routing.md',
		'docs/guide/groups.md',
		'docs/services/messages.md',
		'docs/services/jobs.md',
		'docs/services/quorum.md',
		'docs/services/registries.md',
		'docs/guide/events.md',
		'docs/guide/testing.md',
	])('%s', async (page) => {
		const [, program = '', output] = PROGRAM.exec(read(page))!;
		const running = runInTest(process.execPath, ['--input-type=module', '--eval', program], { cwd: repository });
		expect(await running.closed, running.output).toBe(0);
		expect(running.printed).toBe(output);
	});
});
