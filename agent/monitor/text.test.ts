// Wrapping of text for the monitor.

import { expect, it } from 'vitest';
import { wrapped } from './text.ts';

it('wraps a long word between whole characters', () => {
	expect(wrapped(`a${'😀'.repeat(9)}`, 6)).toEqual([`a${'😀'.repeat(5)}`, `  ${'😀'.repeat(4)}`]);
});
