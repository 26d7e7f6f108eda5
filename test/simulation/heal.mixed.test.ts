// Partitions of any duration heal automatically within two reconnect intervals, and no update is lost.
import { describe, expect, it } from 'vitest';
import { DEFAULTS } from '../../src/swim/index.ts';
import { type HealOutcome, type PartitionOptions, partitionAndHeal } from '../support/partition.ts';
import { casesOfSuite, IS_SLOW_SUITE } from '../support/slow.ts';
import { type Host, MachineWorld } from '../support/world.ts';

/** During the partition, each side has a tag change, a join, a leave and a crash. */
function heal(options: Partial<PartitionOptions> & Pick<PartitionOptions, 'seed' | 'lastsMs'>): HealOutcome {
	return partitionAndHeal({ nodes: 100, minority: 50, streams: false, ...options });
}

function expectHealed(outcome: HealOutcome, intervals = 2, intervalMs: number = DEFAULTS.reconnectIntervalMs): void {
	expect(outcome).toMatchObject({ lost: [], deathsBefore: [], disturbances: 0 });
	expect(outcome.tookMs).toBeLessThanOrEqual(intervals * intervalMs);
}

/** In small clusters a third of the former members belong to crashed hosts, which can waste reconnect attempts. */
const FEW_INTERVALS = 4;

describe('views, digests and rings converge after a partition', () => {
	it('24 members partitioned for a second', () => {
		expectHealed(heal({ seed: 1, nodes: 24, minority: 12, lastsMs: 1_000 }));
	});

	// Seeds 3, 7 and 17 are regression cases: suspicions known to a single node outlasted the partition.
	it.each(
		casesOfSuite(
			[
				[1, 50, false],
				[3, 10, false],
				[7, 10, false],
				[17, 10, true],
			],
			0,
		),
	)('100 members partitioned for a second (seed %i, %i on one side, streams: %s)', (seed, minority, streams) => {
		expectHealed(heal({ seed, minority, streams, lastsMs: 1_000 }));
	});

	// Run 43 is a regression case: all members tried the same crashed seed node first.
	it.each(
		casesOfSuite(
			[
				[1, 50, true],
				[3, 10, true],
				[43, 10, false],
			],
			0,
		),
	)('100 members partitioned for a minute (seed %i, %i on one side, streams: %s)', (seed, minority, streams) => {
		expectHealed(heal({ seed, minority, streams, lastsMs: 60_000 }));
	});

	it.each(
		casesOfSuite(
			[
				[1, 6],
				[2, 3],
			],
			0,
		),
	)('12 members partitioned until the tombstones expire (seed %i, %i on one side)', (seed, minority) => {
		expectHealed(heal({ seed, nodes: 12, minority, lastsMs: 3_600_000 + 60_000 }), FEW_INTERVALS);
	});

	if (IS_SLOW_SUITE) {
		it('8 members partitioned for 30 days, with the protocol period scaled to a minute', () => {
			const timesScale = 300;
			const outcome = heal({ seed: 1, nodes: 8, minority: 3, lastsMs: 30 * 86_400_000, timesScale });
			expectHealed(outcome, FEW_INTERVALS, timesScale * DEFAULTS.reconnectIntervalMs);
		});
	}

	if (IS_SLOW_SUITE) {
		it('100 members partitioned for a minute with 10 % packet loss', () => {
			const { lost, disturbances } = heal({ seed: 1, lastsMs: 60_000, loss: 0.1 });
			expect({ lost, disturbances }).toEqual({ lost: [], disturbances: 0 });
		});
	}
});

describe('a member that is suspect on its own side when a partition heals', () => {
	// Regression: its side merged the other side's death record in 3 of 20 runs over UDP, and in 4 of 20 with TCP.
	it.each(
		casesOfSuite([
			[1_500, false],
			[1_000, true],
		]),
	)('is not declared dead by its own side (isolated for %i ms, streams: %s, 20 seeds)', (aloneMs, streams) => {
		for (let seed = 1; seed <= 20; seed++) {
			const world = new MachineWorld({ streams, seed });
			const hosts = world.cluster(10);
			world.until(() => world.complete, 5_000, 'complete views');
			world.run(2_000);
			const isLeft = (name: string): boolean => Number(name.slice(1)) < 5;
			const cut = (from: string, to: string): boolean => isLeft(from) === isLeft(to);
			world.passes = cut;
			const dead = (host: Host): number => host.machine.members().filter(({ state }) => state === 'dead').length;
			world.until(() => hosts.every((host) => dead(host) === 5), 60_000, 'each half is dead to the other');
			world.run(seed * 137);
			world.passes = (from, to) => cut(from, to) && from !== 'n9' && to !== 'n9';
			world.run(aloneMs);
			const half = hosts.slice(5, 9);
			const heard = half.map(({ events }) => events.length);
			world.passes = () => true;
			world.until(() => world.complete, 2 * DEFAULTS.reconnectIntervalMs, 'whole again');
			const since = half.flatMap(({ events }, i) => events.slice(heard[i]));
			expect(since.filter((event) => event.type === 'state' && event.to === 'dead')).toEqual([]);
		}
	});
});
