// The table of versions in docs/protocol.md agrees with the code.

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { MESH_VERSION, RULES_VERSION, SINCE, supports } from '../../src/swim/versions.ts';

it('the protocol page lists every feature with its first version', () => {
	const page = readFileSync(new URL('../../docs/protocol.md', import.meta.url), 'utf8');
	const [section = ''] = page.split('### Versions')[1]!.split('\n#');
	const rows = [...section.matchAll(/^\| `(\w+)` \| (\d+) \|/gm)].map(([, name, since]) => [name, Number(since)]);
	expect(Object.fromEntries(rows)).toEqual(SINCE);
});

it('a node without channels announces 4, and one with channels 12', () => {
	expect([RULES_VERSION, MESH_VERSION]).toEqual([4, 12]);
});

it.each([
	['10', false],
	['11', true],
	['12', true],
	['11.0', false],
	['', false],
])('the tag lb=%s supports channels: %s', (lb, expected) => {
	expect(supports({ tags: { lb } }, 'channels')).toBe(expected);
});
