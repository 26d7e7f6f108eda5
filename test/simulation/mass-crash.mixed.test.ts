// Many processes that are killed at once, as in a failed zone, are dead in every view within a second.

import { expect, it } from 'vitest';
import { utf8, xxHash32 } from '../../src/base/index.ts';
import { isLive } from '../../src/swim/index.ts';
import { MeasuredCluster } from '../support/networks.ts';
import { IS_SLOW_SUITE } from '../support/slow.ts';

const SEEDS = Array.from({ length: IS_SLOW_SUITE ? 10 : 3 }, (_, i) => i + 1);

const CRASHES = [
	[3, 9],
	[2, 4],
	[4, 9],
	[10, 30],
	[15, 30],
] as const;

it.each(IS_SLOW_SUITE ? CRASHES : CRASHES.slice(0, 1))(
	'%d of %d killed members are dead everywhere within a second, and no others',
	(killed, nodes) => {
		for (const seed of SEEDS) {
			const world = new MeasuredCluster({ nodes }, seed);
			expect(world.crash(killed).deadMs, `seed ${seed}`).toBeLessThan(1_000);
			expect(world.failovers).toBe(killed * (nodes - killed));
		}
	},
);

it('a third of the members in three regions are dead everywhere within two seconds', () => {
	for (const seed of SEEDS)
		expect(new MeasuredCluster({ nodes: 9, rttMs: 150 }, seed).crash(3).deadMs).toBeLessThan(2_000);
});

it('members whose watchers were all killed with them need no suspicion timeout', () => {
	const world = new MeasuredCluster({ nodes: 20 });
	const byHash = world.hosts.toSorted((a, b) => xxHash32(utf8(a.name)) - xxHash32(utf8(b.name)));
	const [victims, survivors] = [byHash.slice(0, 10), byHash.slice(10)];
	for (const victim of victims) world.cluster.kill(victim);
	world.cluster.run(1_000);
	for (const { machine } of survivors) expect(machine.members().filter(isLive)).toHaveLength(10);
});

it('one crash after another is as fast as the first', () => {
	const { cluster, hosts } = new MeasuredCluster({ nodes: 6 });
	for (const victim of hosts.slice(1)) {
		cluster.kill(victim);
		cluster.run(500);
		expect(hosts[0]!.machine.member(victim.name)?.state).toBe('dead');
	}
});
