// The size of JSON is checked before it is parsed.

import { expect, it } from 'vitest';
import { parseJson } from './json.ts';

it('rejects more than ten million values', () => {
	expect(() => parseJson(`[${','.repeat(10_000_001)}0]`)).toThrow('the file exceeds the limit of 10000000 values');
});
