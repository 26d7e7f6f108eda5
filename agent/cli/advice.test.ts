// What the help tells the reader to type does no harm when typed.

import { readFile } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { COMMANDS } from './main.ts';

describe('a key that is created as documented', () => {
	it('never replaces a file, which may contain the keys of the cluster', async () => {
		const examples = COMMANDS.flatMap((command) => (command.examples ?? []).map(([line]) => line));
		const docs = await readFile(new URL('../../docs/encryption.md', import.meta.url), 'utf8');
		const lines = [...examples, ...docs.split('\n')].filter((line) => line.includes('keygen'));
		expect(lines.length).toBeGreaterThan(4);
		for (const line of lines) expect(line).not.toMatch(/keygen[^>#]*>(?!>)/);
	});
});
