// The heap limit under the flags of Node.js.

import { getHeapStatistics } from 'node:v8';
import { expect, it } from 'vitest';
import { heapLimitBytes } from './heap-limit.ts';

it.each([
	['--max-old-space-size=96', 96],
	['--max_old_space_size=64 --expose-gc', 64],
	['--max-old-space-size=64 --max-old-space-size=128', 128],
])('is the old generation of %s', (flags, mib) => {
	expect(heapLimitBytes(flags)).toBe(mib * 2 ** 20);
});

it.each(['', '--max-old-space-size=0', '--max-old-space-size=99999999'])('is the limit of V8 with %j', (flags) => {
	expect(heapLimitBytes(flags)).toBe(getHeapStatistics().heap_size_limit);
});
