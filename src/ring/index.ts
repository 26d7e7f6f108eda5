// ring: consistent hashing, which assigns keys to members.

export { nearWeightStep, overloadedZone } from './advice.ts';
export {
	createHashRing,
	type HashRing,
	MAX_WEIGHT,
	positionOf,
	type RingHeir,
	type RingKey,
	type RingShare,
	type RingTakeover,
	type RingView,
} from './hash-ring.ts';
export {
	groupOf,
	groupsOf,
	hasTags,
	type Placement,
	type PlacementSnapshot,
	placementOf,
	spreadRing,
} from './placement.ts';
export { createRingFollower, type RingFollower } from './ring-follower.ts';
export { type RingSteps, ringSteps, ringTakeover, type Takeover } from './ring-map.ts';
export { type Router, replicasOf, responsible } from './routing.ts';
export { weightOf } from './weight.ts';
export { totalWeight, type ZoneMember } from './zones.ts';
