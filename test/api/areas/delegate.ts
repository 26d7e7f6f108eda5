// Compares the calls of a node's EventDelegate with its ring and restarts. It changes nothing, so every search runs it.

import { createHashRing, weightOf } from '../../../src/ring/index.ts';
import type { Area, Instance, NodeWorld } from '../world.ts';

export function delegate(world: NodeWorld): Area {
	return { started: (instance) => follow(world, instance) };
}

function follow(world: NodeWorld, { id, mesh, delegateCalls }: Instance): void {
	const ring = createHashRing();
	const check = (holds: boolean, problem: string): void =>
		world.check('delegate-matches-ring', holds, `the delegate of ${id} ${problem}`);

	/** Applies the new calls to the ring, and returns the names of the restarted members. */
	function apply(): string[] {
		const restarted: string[] = [];
		for (const [method, member] of delegateCalls.splice(0)) {
			if (method === 'notifyRestart') {
				restarted.push(member.name);
				continue;
			}
			check(ring.has(member.name) === (method !== 'notifyJoin'), `got ${method} for ${member.name} out of order`);
			if (method === 'notifyLeave') ring.remove(member.name);
			else ring.add(member.name, weightOf(member));
		}
		return restarted;
	}

	apply();
	mesh.on('event', (event) => {
		const restarted = apply().join();
		const expected = event.type === 'restart' ? event.member.name : '';
		check(restarted === expected, `got notifyRestart for [${restarted}] instead of [${expected}]`);
		// The ring is ahead of the delegate until the last event of a step.
		if (event.seq !== mesh.status.events.last || event.type === 'rejected') return;
		check(ring.fingerprint === mesh.ring.fingerprint, `has other members or weights than the ring after ${event.type}`);
	});
}
