// The state diagram in ARCHITECTURE.md shows every member state transition.

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { STATE_CHANGES } from '../../src/swim/member.ts';

it('ARCHITECTURE.md draws the table of state changes', () => {
	const page = readFileSync(new URL('../../ARCHITECTURE.md', import.meta.url), 'utf8');
	const [, diagram = ''] = /^stateDiagram-v2\n(.*?)^```$/ms.exec(page) ?? [];
	expect(diagram).toBe(STATE_CHANGES.map(([from, to, why]) => `  ${from} --> ${to}: ${why}\n`).join(''));
});
