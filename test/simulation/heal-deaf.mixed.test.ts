// A member that cannot send, receive or both for minutes causes no false deaths of other members.
import { describe, expect, it } from 'vitest';
import { casesOfSuite } from '../support/slow.ts';
import { type Host, MachineWorld } from '../support/world.ts';

const FIVE_MINUTES_MS = 300_000;

type Passes = (from: string, to: string) => boolean;

const FAULTS: readonly (readonly [what: string, streams: boolean, passes: (faulty: string) => Passes])[] = [
	['cannot receive', false, (faulty) => (_, to) => to !== faulty],
	['cannot receive', true, (faulty) => (_, to) => to !== faulty],
	['cannot send', false, (faulty) => (from) => from !== faulty],
	['is isolated', false, (faulty) => (from, to) => from !== faulty && to !== faulty],
];

/** The members that a host reported as dead. */
function dead(host: Host): string[] {
	return host.events.flatMap((event) => (event.type === 'state' && event.to === 'dead' ? [event.member.name] : []));
}

const CASES = FAULTS.flatMap(([what, streams, passes]) => [1, 2].map((seed) => ({ what, streams, passes, seed })));

describe('one faulty member of 32 is the only one declared dead, and is readmitted afterwards', () => {
	it.each(casesOfSuite(CASES))(
		'if it $what for five minutes (streams: $streams, seed $seed)',
		({ streams, passes, seed }) => {
			const world = new MachineWorld({ streams, seed });
			const hosts = world.cluster(32);
			world.until(() => world.complete, 5_000, 'complete views');
			world.run(5_000 + 317 * seed);
			const faulty = hosts[seed * 7]!;
			const others = hosts.filter((host) => host !== faulty);
			world.passes = passes(faulty.name);
			world.run(FIVE_MINUTES_MS);
			for (const host of others) expect(dead(host)).toEqual([faulty.name]);
			world.passes = () => true;
			world.until(() => world.complete, 10_000, 'one view again within two reconnect intervals');
			const digests = (): Set<string> => new Set(hosts.map((host) => JSON.stringify(host.machine.digest)));
			world.until(() => digests().size === 1, 2_000, 'one digest');
			for (const host of others) expect(dead(host)).toEqual([faulty.name]);
		},
	);
});
