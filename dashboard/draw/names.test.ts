// Shortening of member names for drawings.

import { expect, it } from 'vitest';
import { fitted } from './names.ts';
import type { Pen } from './types.ts';

it('shortens a name by whole characters', () => {
	const pen = { measureText: (text: string) => ({ width: text.length }) } as Pen;
	expect(fitted(pen, 'a😀😀b', 5)).toBe('…😀b');
});
