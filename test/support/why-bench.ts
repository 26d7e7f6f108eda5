// A simulated cluster for testing the diagnoses of `why`.

import type { StatusSource, WhyDocument } from '../../src/status/index.ts';
import { followStatus } from './sim-status.ts';
import { recordedWhy } from './why-examples.ts';
import { type Host, type HostOptions, MachineWorld } from './world.ts';

export interface Bench {
	readonly world: MachineWorld;
	readonly hosts: Host[];
	/** The status source of a host. */
	source(host: Host): StatusSource;
	/** Explains a member's state, optionally at the time `at` (milliseconds since 1970). */
	why(observer: number, member: number | string, at?: number): WhyDocument;
}

/** A converged, healthy cluster of the hosts n0, n1, … */
export function bench(
	count: number,
	options: ConstructorParameters<typeof MachineWorld>[0] = { streams: false },
	each: (i: number) => HostOptions = () => ({}),
): Bench {
	const world = new MachineWorld(options);
	const source = followStatus(world);
	const hosts = Array.from({ length: count }, (_, i) => world.add(`n${i}`, each(i)));
	for (const host of hosts.slice(1)) world.discover(host, [hosts[0]!]);
	world.until(() => world.complete, 10_000);
	world.run(5_000);
	const why = (observer: number, member: number | string, at?: number): WhyDocument =>
		recordedWhy(source(hosts[observer]!), typeof member === 'string' ? member : `n${member}`, at)!;
	return { world, hosts, source, why };
}

export function untilState(
	{ world, hosts }: Bench,
	observer: number,
	member: number,
	state: string,
	mostMs = 60_000,
): void {
	const of = (): string | undefined => hosts[observer]!.machine.member(`n${member}`)?.state;
	world.until(() => of() === state, mostMs, `n${member} ${state} at n${observer}`);
}

export const kinds = (document: WhyDocument): string[] => document.timeline.map(({ kind }) => kind);
