// timers: the real timers of Node.js, which keep the library running when a test installs fake timers.

import { performance } from 'node:perf_hooks';
import timers from 'node:timers';

export { afterMicrotasks, INPUT_WAITS_FOR_MICROTASKS } from './microtasks.ts';

// Not those of `globalThis`, which may be replaced before this import. Read once, because `node:test` replaces these too.
export const setTimeout: typeof timers.setTimeout = timers.setTimeout;
export const clearTimeout: typeof timers.clearTimeout = timers.clearTimeout;
export const setInterval: typeof timers.setInterval = timers.setInterval;
export const clearInterval: typeof timers.clearInterval = timers.clearInterval;
export const setImmediate: typeof timers.setImmediate = timers.setImmediate;
export const clearImmediate: typeof timers.clearImmediate = timers.clearImmediate;
/** `performance.now`. */
export const monotonicMs: () => number = performance.now.bind(performance);
