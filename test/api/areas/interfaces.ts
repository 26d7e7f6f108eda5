// Checks that the events, the member list and the routes of a node agree. It changes nothing, so every search runs it.

import { routes } from '../../../src/serve/actions/routes.ts';
import { isLive } from '../../../src/swim/index.ts';
import type { Area, Instance, NodeWorld } from '../world.ts';

export function interfaces(world: NodeWorld): Area {
	return {
		started(instance) {
			const { mesh } = instance;
			const states = new Map<string, string>(mesh.members.map(({ name, state }) => [name, state]));
			mesh.on('event', (event) => {
				if (event.type === 'state' && isLive({ state: event.to })) states.set(event.member.name, event.to);
				else if (event.type === 'state') states.delete(event.member.name);
				// The view is ahead of the listeners until the last event of a step. Failed probes show a change without one.
				const isDue = event.seq === mesh.status.events.last && event.type !== 'rejected';
				if (isDue && mesh.readiness.ready) compare(world, instance, states, `key:${event.seq}`);
			});
		},
	};
}

function compare(world: NodeWorld, { id, mesh }: Instance, states: ReadonlyMap<string, string>, key: string): void {
	const { members, status, ring } = mesh;
	const odd = members.find(({ name, state, silent }) => states.get(name) !== state || (silent && state !== 'suspect'));
	world.check(
		'interfaces-agree',
		!odd && members.length === states.size,
		() => `the events of ${id} give ${[...states].join(' ')}, but it lists ${JSON.stringify(odd ?? members.length)}`,
	);
	// Without a suspect, a route is the owner. Asking for it would only make each node build its ring.
	if (members.every(({ state }) => state === 'alive')) return;
	const rank = (name: string): number => (states.get(name) === 'alive' ? Number(mesh.member(name)?.degraded ?? 0) : 2);
	const [expected] = ring.owners(key, ring.size).sort((a, b) => rank(a) - rank(b));
	if (expected === undefined) return;
	const [own] = mesh.route(key);
	const [served] = routes('route', { source: status, ready: () => mesh.readiness }, { key }).routes[0]!.members;
	world.check(
		'interfaces-agree',
		own.name === expected && served?.ID === expected,
		() => `${id} routes ${key} to ${own.name}, and its API to ${served?.ID}, instead of ${expected}`,
	);
}
