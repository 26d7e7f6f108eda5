// Entry point `longbow-mesh/ring`: consistent hashing.

export {
	createHashRing,
	createRingFollower,
	type HashRing,
	MAX_WEIGHT,
	type RingFollower,
	type RingHeir,
	type RingKey,
	type RingShare,
	type RingTakeover,
	type RingView,
	weightOf,
} from '../ring/index.ts';
export { WEIGHT_TAG } from '../swim/index.ts';

// Internal helpers that earlier releases exported. They remain so that existing programs keep working.

export {
	/** @deprecated Internal helper, kept for compatibility. */
	type RingSteps,
	/** @deprecated Internal helper, kept for compatibility. */
	ringSteps,
	/** @deprecated Internal helper, kept for compatibility. */
	ringTakeover,
	/** @deprecated Internal helper, kept for compatibility. */
	type Takeover,
} from '../ring/index.ts';

// Results contain types of these entry points, which a user's compiler can name only if it has loaded them.
export type {} from './swim.ts';
