// Garbage collection on demand, for tests of memory use.

import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

setFlagsFromString('--expose-gc');
export const collectGarbage = runInNewContext('gc') as () => void;
setFlagsFromString('--no-expose-gc');

/** The bytes that the heap and the buffers of this process hold. */
export function heldBytes(): number {
	// The second collection waits until the first has freed its buffers.
	for (let i = 0; i < 2; i++) collectGarbage();
	const { heapUsed, arrayBuffers } = process.memoryUsage();
	return heapUsed + arrayBuffers;
}
