// Warns about weights and zones with which the node's ring or one of its groups places keys badly.

import { listText, type WarningCode } from '../../base/index.ts';
import {
	groupsOf,
	nearWeightStep,
	overloadedZone,
	type Placement,
	placementOf,
	totalWeight,
	type ZoneMember,
} from '../../ring/index.ts';
import type { StatusSource } from '../../status/index.ts';
import type { MeshEvent } from '../../swim/index.ts';
import type { Scope } from '../runtime/scope.ts';

/** Changes are checked together after this time, which is enough for a starting node to learn the members. */
const CHECK_MS = 2_000;

/** A condition is reported once, and again only after it has ended. */
export class PlacementWatch {
	readonly #scope: Scope;
	readonly #status: StatusSource;
	readonly #known = new WeakSet<Placement>();
	/** The conditions that held at the last check. */
	#reported: ReadonlySet<string> = new Set();
	#isScheduled = false;

	constructor(scope: Scope, status: StatusSource) {
		this.#scope = scope;
		this.#status = status;
	}

	note({ type }: MeshEvent): void {
		if (type === 'state' || type === 'update') this.#schedule();
	}

	/** Called with each group that the service uses. */
	noteGroup(group: Placement): void {
		if (this.#known.has(group)) return;
		this.#known.add(group);
		this.#schedule();
	}

	#schedule(): void {
		if (this.#isScheduled) return;
		this.#isScheduled = true;
		this.#scope.after(CHECK_MS, () => this.#check());
	}

	#check(): void {
		this.#isScheduled = false;
		const current = new Set<string>();
		const warn = (code: WarningCode, id: string, message: string | undefined): void => {
			if (message === undefined || current.has(id)) return;
			current.add(id);
			if (!this.#reported.has(id)) this.#scope.warn(code, message);
		};
		for (const { tags, spread, weights } of [placementOf(this.#status), ...groupsOf(this.#status)]) {
			const ring = Object.keys(tags).length === 0 ? 'the cluster' : `the group ${JSON.stringify(tags)}`;
			const zoneOf = (name: string): string | undefined => spread && this.#status.member(name)?.tags[spread];
			const owners = Array.from(weights, ([name, weight]) => ({ name, weight, zone: zoneOf(name) }));
			warn('MESH_WEIGHT_STEP', ring, weightText(ring, owners));
			if (spread !== undefined) warn('MESH_ZONE_OVERLOADED', `${ring} ${spread}`, zoneText(ring, spread, owners));
		}
		this.#reported = current;
	}
}

function weightText(ring: string, members: readonly ZoneMember[]): string | undefined {
	const step = nearWeightStep(members);
	if (step === undefined) return undefined;
	const total = totalWeight(members);
	const advice =
		total <= step
			? 'lower all weights slightly before you add members'
			: 'raise all weights slightly before you remove members';
	return `the total weight of ${ring} is ${total}, and each time it crosses ${step}, about half of all keys move; in a running cluster, ${advice}, and in a new one, use small weights, such as 1 to 10`;
}

function zoneText(ring: string, spread: string, members: readonly ZoneMember[]): string | undefined {
	const found = overloadedZone(members);
	if (found === undefined) return undefined;
	const zone = found.zone === undefined ? `without the tag ${spread}` : `with ${spread}=${found.zone}`;
	return `in ${ring}, the members ${zone} (${listText(found.names)}) get about ${Math.round(found.overload)} times their share of replicas; tag all members before spreading by ${spread}, and give the zones similar weights`;
}
