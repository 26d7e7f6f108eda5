// Entry point `longbow-mesh/ring`: consistent hashing.

export type { HashRing, RingHeir, RingKey, RingShare, RingTakeover, RingView } from '../ring/index.ts';
export { createHashRing, weightOf } from '../ring/index.ts';

// Results contain types of these entry points, which a user's compiler can name only if it has loaded them.
export type {} from './swim.ts';
