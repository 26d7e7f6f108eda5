// Groups: each process follows the placement of the stores through `rebalance`.

import type { Group } from '../../../src/mesh/index.ts';
import type { RingView } from '../../../src/ring/index.ts';
import { spreadOrder } from '../../support/placements.ts';
import type { Area, Instance, NodeWorld } from '../world.ts';

const KEYS = ['a', 'b', 'c', 'd'];

const groupOf = ({ mesh }: Instance): Group => mesh.group({ service: 'store' }, { spread: 'zone' });
const placementOn = (ring: RingView): string => KEYS.map((key) => ring.owners(key, 3)).join(' ');

/** The placement by its definition, from the ring of all members. */
function specified({ mesh }: Instance): string {
	return KEYS.map((key) => {
		const stores = mesh.ring.owners(key, mesh.ring.size).filter((name) => mesh.member(name)?.tags.service === 'store');
		return spreadOrder(stores, (name) => mesh.member(name)?.tags.zone).slice(0, 3);
	}).join(' ');
}

export function groups(world: NodeWorld): Area {
	const reported = new Map<Instance, string>();
	const check = (instance: Instance, before: RingView): void => {
		const [now, expected] = [placementOn(groupOf(instance).ring), specified(instance)];
		world.check('replicas-follow-view', now === expected, `${instance.id} has ${now} instead of ${expected}`);
		const isComplete = placementOn(before) === reported.get(instance);
		world.check('rebalance-reports-all', isComplete, `${instance.id} missed a change to ${placementOn(before)}`);
		reported.set(instance, now);
	};
	return {
		started(instance) {
			reported.set(instance, placementOn(groupOf(instance).ring));
			groupOf(instance).on('rebalance', (_, before) => check(instance, before));
		},
		async recovered() {
			for (const instance of world.running) check(instance, groupOf(instance).ring);
			await world.eventually('replicas-agree', 60_000, () => {
				const placements = new Set(world.running.map((instance) => reported.get(instance)));
				return placements.size > 1 && `the replicas differ: ${[...placements].join(' and ')}`;
			});
		},
	};
}
