// The limits of buffered messages.

import { expect, it } from 'vitest';
import { Load } from './load.ts';

it.each([
	[1_024, 1],
	[16, 1_048_576],
])('is full with %i messages of %i bytes, until one is released', (count, bytes) => {
	const load = new Load();
	for (let i = 0; i < count; i++) load.take(bytes);
	expect(load.isFull).toBe(true);
	load.release(bytes);
	expect(load.isFull).toBe(false);
});
