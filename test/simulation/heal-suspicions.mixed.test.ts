// Suspicions that did not spread, because they were raised during a partition or by a suspect member.
import { describe, expect, it } from 'vitest';
import { isMarkChange } from '../../src/swim/index.ts';
import { casesOfSuite, slowIt } from '../support/slow.ts';
import { type Host, MachineWorld } from '../support/world.ts';

const UDP_ONLY = { streams: false } as const;

describe('suspicions raised by an isolated member', () => {
	// The isolated host suspects the members it cannot reach, but is ignored because it is suspect itself. A probe round
	// takes 6.4 s, too long for the suspects to learn of it from a regular ping.
	it.each(casesOfSuite([1, 2, 3, 4, 5, 6]))(
		'are resent after it has refuted, so that the suspects can refute too (seed %i)',
		(seed) => {
			const world = new MachineWorld({ ...UDP_ONLY, seed });
			const [cut, ...others] = world.cluster(32);
			world.until(() => world.complete, 5_000);
			world.run(8_000);
			world.passes = (from, to) => from !== cut!.name && to !== cut!.name;
			world.until(
				() => cut!.view.includes('suspect') && others.some((host) => host.view.includes('n0:suspect')),
				8_000,
			);
			world.passes = () => true;
			const refuted = (): boolean => cut!.events.some(({ type }) => type === 'refuted');
			world.until(refuted, 3_000, 'the cut one has refuted');
			world.until(() => world.complete, 2_500, 'nobody is suspect any more');
			world.run(40_000);
			for (const host of world.hosts.values())
				expect(host.events.filter((event) => event.type === 'state' && event.to === 'dead')).toEqual([]);
		},
	);
});

describe('Lifeguard §IV-C: a suspicion with few confirmations', () => {
	/** A host receives a suspicion during a partition, and the accuser crashes before the other side receives it. */
	slowIt.each([1, 2, 3])(
		'is resent to the suspect by another member after the accuser has crashed (seed %i)',
		(seed) => {
			const world = new MachineWorld({ ...UDP_ONLY, seed });
			const hosts = world.cluster(32);
			world.until(() => world.complete, 5_000);
			world.run(8_000);
			const [one, other] = hosts as [Host, Host];
			world.passes = (from, to) => from < 'n10' === to < 'n10';
			const held = (host: Host): string[] =>
				host.machine.members().flatMap((m) => (host.machine.isAccused(m.name) ? m.name : []));
			const shared = (accuser: Host, holder: Host): string | undefined =>
				held(accuser).find((name) => {
					const accusers = holder.events.flatMap((event) => {
						if (event.type === 'confirmed' && event.member.name === name) return [event.by];
						const isAccused =
							event.type === 'state' && event.to === 'suspect' && event.member.name === name && !isMarkChange(event);
						return isAccused ? [event.why.code === 'heard' ? event.why.by : holder.name] : [];
					});
					return accusers[0] === accuser.name && held(holder).includes(name);
				});
			const sharedByEither = (): string | undefined => shared(one, other) ?? shared(other, one);
			world.until(() => sharedByEither() !== undefined, 20_000, 'a suspicion of one that the other has received');
			const suspect = sharedByEither()!;
			world.kill(shared(one, other) ? one : other);
			world.passes = () => true;
			const cleared = (): boolean => [...world.hosts.values()].every((host) => !held(host).includes(suspect));
			world.until(cleared, 7_500, 'nobody suspects it any more');
			for (const host of world.hosts.values()) expect(host.states(suspect)).not.toContain('suspect>dead');
		},
	);
});

describe('a death that one node missed', () => {
	it.each([1, 2, 3, 4])('is merged once the dead member has failed a direct ping (seed %i)', (seed) => {
		const world = new MachineWorld({ ...UDP_ONLY, seed });
		const hosts = world.cluster(32);
		world.until(() => world.complete, 5_000);
		world.run(8_000);
		const [cut, victim, ...others] = hosts as [Host, Host, ...Host[]];
		world.passes = (from, to) => from !== cut.name && to !== cut.name;
		world.kill(victim);
		world.run(9_000);
		expect(others.every((host) => host.view.includes(`${victim.name}:dead`))).toBe(true);
		expect(cut.machine.member(victim.name)!.state).not.toBe('dead');
		world.passes = () => true;
		// Local detection would take a probe round plus an unconfirmed suspicion timeout: up to 40 s.
		world.until(() => cut.machine.member(victim.name)!.state === 'dead', 6_000, 'the death in the last view');
		world.until(() => world.complete, 2_000, 'one view');
		for (const host of others) expect(host.states(cut.name)).toContain('dead>alive');
	});
});
