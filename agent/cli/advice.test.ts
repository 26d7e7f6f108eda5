// The commands suggested by the help texts are safe to run.

import { readFile } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { COMMANDS } from './main.ts';

describe('the documented keygen commands', () => {
	it('never overwrite a file, which may contain the cluster keys', async () => {
		const examples = COMMANDS.flatMap((command) => (command.examples ?? []).map(([line]) => line));
		const docs = await readFile(new URL('../../docs/encryption.md', import.meta.url), 'utf8');
		const lines = [...examples, ...docs.split('\n')].filter((line) => line.includes('keygen'));
		expect(lines.length).toBeGreaterThan(4);
		for (const line of lines) expect(line).not.toMatch(/keygen[^>#]*>(?!>)/);
	});
});
