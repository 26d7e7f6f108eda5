// The table of versions in docs/protocol.md agrees with the code.

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { RULES_VERSION, SINCE, supports } from '../../src/swim/versions.ts';

it('the protocol page lists every feature with its first version', () => {
	const page = readFileSync(new URL('../../docs/protocol.md', import.meta.url), 'utf8');
	const [section = ''] = page.split('### Versions')[1]!.split('\n#');
	const rows = [...section.matchAll(/^\| `(\w+)` \| (\d+) \|/gm)].map(([, name, since]) => [name, Number(since)]);
	expect(Object.fromEntries(rows)).toEqual(SINCE);
});

it('a node without channels announces the last version before them', () => {
	expect(RULES_VERSION).toBe(SINCE.channels - 1);
});

it.each([
	['5', false],
	['6', true],
	['12', true],
	['6.0', false],
	['', false],
])('the tag lb=%s supports jobs: %s', (lb, expected) => {
	expect(supports({ tags: { lb } }, 'jobs')).toBe(expected);
});
