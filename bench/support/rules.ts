// Host options with and without treating refused TCP connections as evidence of a crash.

import type { HostOptions } from '../../src/sim/index.ts';

export type Rules = 'without' | 'with';

export const RULES: Readonly<Record<Rules, HostOptions>> = {
	without: { deadOnRefusal: false },
	with: {},
};
