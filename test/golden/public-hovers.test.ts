// Checks what an editor shows for the public types of all entry points.

import { join, relative } from 'node:path';
import { expect, it } from 'vitest';
import { sourcesIn } from '../../scripts/paths.mjs';
import { publicComments } from '../support/public-comments.ts';

const directory = join(import.meta.dirname, '../../src/exports');

it('no hover of a public type cites the number of a protocol rule', () => {
	const comments = publicComments(sourcesIn(directory).map((file) => join(directory, file)));
	expect(comments.length).toBeGreaterThan(1_000);
	const citing = comments.filter(({ text }) => /\bX\d+\b/.test(text));
	expect(citing.map(({ file, line }) => `${relative('.', file)}:${line}`)).toEqual([]);
});
