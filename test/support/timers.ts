// Replaces src/timers in tests (see vitest.config.ts), so that fake timers affect the library.

export { afterMicrotasks, INPUT_WAITS_FOR_MICROTASKS } from '../../src/timers/microtasks.ts';

type Timers = typeof import('../../src/timers/index.ts');

export const setTimeout = ((...args: Parameters<typeof globalThis.setTimeout>) =>
	globalThis.setTimeout(...args)) as Timers['setTimeout'];
export const clearTimeout: Timers['clearTimeout'] = (timer) => globalThis.clearTimeout(timer);
export const setInterval = ((...args: Parameters<typeof globalThis.setInterval>) =>
	globalThis.setInterval(...args)) as Timers['setInterval'];
export const clearInterval: Timers['clearInterval'] = (timer) => globalThis.clearInterval(timer);
export const setImmediate = ((...args: Parameters<typeof globalThis.setImmediate>) =>
	globalThis.setImmediate(...args)) as Timers['setImmediate'];
export const clearImmediate: Timers['clearImmediate'] = (immediate) => globalThis.clearImmediate(immediate);
export const monotonicMs: Timers['monotonicMs'] = () => globalThis.performance.now();
