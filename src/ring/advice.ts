// Finds weights and zones with which the placement moves or concentrates many keys.

import { MAX_POINTS, POINTS_PER_WEIGHT } from './points.ts';
import { totalWeight, type ZoneMember } from './zones.ts';

/** Above this total weight, and above each doubling of it, all members lose half of their points. */
const FIRST_STEP = MAX_POINTS / POINTS_PER_WEIGHT;
/** A total weight within this share of a step is near it. */
const NEAR_SHARE = 0.1;
/** The number of replicas is an argument of each lookup, so the usual one is assumed. */
const REPLICAS = 3;
const OVERLOAD_MIN = 2;

/** The step that the total weight can cross, in either direction, by a change of one member or of a tenth. */
export function nearWeightStep(members: readonly Pick<ZoneMember, 'weight'>[]): number | undefined {
	const total = totalWeight(members);
	const largest = members.reduce((max, { weight }) => Math.max(max, weight), 0);
	for (let step = FIRST_STEP; ; step *= 2) {
		const margin = Math.max(largest, step * NEAR_SHARE);
		if (total + margin <= step) return undefined;
		if (total - margin <= step) return step;
	}
}

export interface OverloadedZone {
	/** Undefined for the members without the tag. */
	readonly zone: string | undefined;
	readonly names: readonly string[];
	/** The replicas that its members store, relative to their share of the weight. */
	readonly overload: number;
}

/** The smallest zone, if spreading gives its members at least twice their share of the replicas. */
export function overloadedZone(members: readonly ZoneMember[]): OverloadedZone | undefined {
	const owners = members.filter(({ weight }) => weight > 0);
	const weights = new Map<string | undefined, number>();
	for (const { zone, weight } of owners) weights.set(zone, (weights.get(zone) ?? 0) + weight);
	const zones = [...weights].sort(([, a], [, b]) => b - a);
	const replicas = Math.min(REPLICAS, zones.length);
	const total = totalWeight(owners);
	// A zone stores at most one of these replicas. What a large zone cannot take is divided among the smaller ones.
	let [replicasLeft, weightLeft] = [replicas, total];
	for (const [, weight] of zones) {
		if (weight * replicasLeft <= weightLeft) break;
		replicasLeft--;
		weightLeft -= weight;
	}
	const overload = (replicasLeft * total) / (weightLeft * replicas);
	if (!(overload >= OVERLOAD_MIN)) return undefined;
	const [zone] = zones.at(-1)!;
	return { zone, overload, names: owners.filter((member) => member.zone === zone).map(({ name }) => name) };
}
