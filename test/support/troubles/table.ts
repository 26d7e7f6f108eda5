// The table of troubles: the causes that `why`, the doctor and the headline must name, and must not name.

import type { Tool } from './answers.ts';
import type { Cause } from './causes.ts';

export interface Trouble {
	/** An answer that names any cause must name this one too. */
	readonly cause: Cause;
	/** The tools that must name it on a healthy member, and on the affected one. */
	readonly healthy: readonly Tool[];
	readonly affected: readonly Tool[];
	/** Causes that the evidence rules out, so that no answer may even list them. */
	readonly never: readonly Cause[];
}

const ABOUT_OTHER: readonly Tool[] = ['why', 'doctor', 'headline'];
const ALL: readonly Tool[] = [...ABOUT_OTHER, 'self'];
const DISCOVERY: readonly Cause[] = ['no provider', 'selector', 'Role', 'DNS record'];
const CONFIGURATION: readonly Cause[] = [...DISCOVERY, 'port', 'address', 'key', 'label'];
const FAILURE: readonly Cause[] = ['network', 'loss', 'MTU', 'crash'];

/** `test/mesh/troubles.slow.test.ts` causes these. */
export const SIMULATED_TROUBLES = {
	'UDP blocked for all': { cause: 'network', healthy: ALL, affected: ALL, never: DISCOVERY },
	'UDP blocked for one': { cause: 'network', healthy: ['doctor'], affected: ALL, never: DISCOVERY },
	'no provider': {
		cause: 'no provider',
		healthy: ['doctor', 'headline'],
		affected: ['doctor', 'headline'],
		never: FAILURE,
	},
	'a wrong port': { cause: 'port', healthy: ['doctor'], affected: ALL, never: DISCOVERY },
	'a wrong key': { cause: 'key', healthy: ABOUT_OTHER, affected: ALL, never: FAILURE },
	'a wrong label': { cause: 'label', healthy: ABOUT_OTHER, affected: ALL, never: FAILURE },
	'a wrong advertised address': {
		cause: 'address',
		healthy: ABOUT_OTHER,
		affected: ['self', 'doctor', 'headline'],
		never: ['key', 'label', 'crash'],
	},
	'slow round trips': {
		cause: 'slow network',
		healthy: ['why', 'doctor'],
		affected: ['why', 'doctor'],
		never: CONFIGURATION,
	},
	'loss everywhere': { cause: 'loss', healthy: ['why', 'doctor'], affected: ['why', 'doctor'], never: ['MTU'] },
	'loss at one member': { cause: 'loss', healthy: ABOUT_OTHER, affected: ALL, never: ['MTU', ...CONFIGURATION] },
	'a saturated member': { cause: 'load', healthy: ['why', 'doctor'], affected: ALL, never: ['MTU', ...CONFIGURATION] },
	'a split': { cause: 'network', healthy: ABOUT_OTHER, affected: ALL, never: ['cut path', ...DISCOVERY] },
	'a crash': { cause: 'crash', healthy: ABOUT_OTHER, affected: [], never: ['cut path', ...DISCOVERY] },
	'a crash loop': { cause: 'crash', healthy: ABOUT_OTHER, affected: [], never: CONFIGURATION },
	'a one-way cut': { cause: 'cut path', healthy: ABOUT_OTHER, affected: ABOUT_OTHER, never: ['crash', 'load'] },
} as const satisfies Record<string, Trouble>;

/** `test/interop/troubles.test.ts` causes these. A healthy member never hears of the affected one. */
export const REAL_TROUBLES = {
	'a wrong selector': { cause: 'selector', healthy: [], affected: ALL, never: [...FAILURE, 'Role'] },
	'no Role': { cause: 'Role', healthy: [], affected: ALL, never: [...FAILURE, 'selector'] },
	'no DNS record': { cause: 'DNS record', healthy: [], affected: ALL, never: FAILURE },
} as const satisfies Record<string, Trouble>;

/** Healthy clusters, with their headlines. No tool may name a cause, and no check may warn. */
export const CONTROLS = {
	idle: 'All 3 members are alive. Nothing has changed',
	'one replica': 'This node is the only member.',
	'after a rollout': 'All 3 members are alive. Nothing has changed',
	'after a scale-down': 'All 2 members are alive. 1 left gracefully. Nothing has changed',
} as const;
