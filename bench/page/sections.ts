// The measurements on the results page, in the order in which they run.

import { TUNED } from '../peers/comparison.ts';

export interface Section {
	/** Selects it on the command line, and marks its place on the page. */
	readonly name: string;
	/** A program of `bench` or `peers`, and its arguments. */
	readonly args: readonly string[];
	/** Further arguments that make it small, for `--smoke`. */
	readonly smoke?: string;
	/** Expected duration on two slow cores, with `--against`. */
	readonly seconds: number;
	/** Its figures do not depend on the machine or its load, so it can run beside others. */
	readonly isSimulated?: boolean;
	/** Whether it accepts `--against`. */
	readonly hasBaseline?: boolean;
	/** The columns on the page; by default all. */
	readonly columns?: readonly string[];
	/** The columns of a second table, for figures in another unit. */
	readonly moreColumns?: readonly string[];
}

function bench(line: string, seconds: number, more: Partial<Section> = {}): Section {
	const args = line.split(' ');
	return { name: args[0]!, args, seconds, ...more };
}

function peers(name: string, seconds: number, others = ['memberlist', TUNED]): Section {
	const columns = ['what', 'nodes', 'longbow-mesh', 'min–max', ...others, 'ratio'];
	return bench(`peers ${name}`, seconds, { name, columns, smoke: '--quick --nodes 4 --runs 1', hasBaseline: true });
}

function inUnit(unit: string, systems: readonly string[]): string[] {
	return systems.map((system) => `${system} ${unit}`);
}

const BROKERS = ['mesh', 'Redis', 'Redis tuned', 'NATS', 'NATS tuned'];
const START_FAULTS = ['median view', 'false suspicions', 'false deaths', 'of seeds'];

function simulated(line: string, seconds: number, more: Partial<Section>): Section {
	return bench(line, seconds, { ...more, isSimulated: true });
}

export const SECTIONS: readonly Section[] = [
	bench('detection', 450, { smoke: '--runs 1', hasBaseline: true }),
	bench('peak-load', 540, { smoke: 'turns --seconds 1 --only 100.ms.12.yes' }),
	bench('peak-load owner', 150, { name: 'peak-load-owner', smoke: '--seconds 1 --only blocks.2' }),
	bench('busy', 130, { smoke: '--seconds 1 --limit 1 --only one.300' }),
	bench('busy crashes', 100, { name: 'busy-crashes', smoke: '--runs 1 --limit 1' }),
	bench('mass-loss real', 90, { name: 'mass-loss-real', smoke: '--smoke' }),
	bench('one-node --starts 7 --members 20', 350, {
		smoke: '--starts 1 --minutes 0.5,1 --members 5',
		columns: ['what', 'ready ms', 'CPU ms until then', 'CPU % after 0.5 min', 'idle CPU %', 'memory MB'],
	}),
	peers('crash', 240),
	peers('pauses', 120),
	peers('steady', 120),
	peers('loss', 80),
	peers('join', 70),
	peers('news', 160),
	bench('mass-start real --members 500 --runs 5 --limit 60 --memberlist lan,same,tuned', 600, {
		smoke: '--members 10 --runs 1',
		columns: ['system', 'TCP', 'runs', 'complete, s', 'slowest, s', ...START_FAULTS],
	}),
	bench('mass-start real --members 1000 --wave 50 --limit 300 --memberlist tuned', 600, {
		name: 'mass-start-waves',
		smoke: '--members 10 --wave 5',
		columns: ['system', 'TCP', 'complete, s', ...START_FAULTS],
	}),
	bench('mass-start real --members 1000 --runs 3 --memberlist tuned', 600, {
		name: 'mass-start-1000',
		smoke: '--members 10 --runs 1',
		columns: ['system', 'TCP', 'runs', 'complete, s', 'slowest, s', ...START_FAULTS],
	}),
	bench('messages services --turns 7', 300, {
		name: 'services',
		smoke: '--ms 10 --turns 1',
		hasBaseline: true,
		columns: ['what', ...inUnit('µs', BROKERS), 'ratio'],
		moreColumns: inUnit('delay ms', BROKERS),
	}),
	bench('messages rates --turns 5', 600, {
		name: 'rates',
		smoke: '--ms 10 --turns 1',
		hasBaseline: true,
		columns: ['what', 'mesh µs', 'Redis µs', 'ratio'],
	}),
	bench('socket-io', 190, { smoke: '--servers 3 --ms 10 --turns 1', hasBaseline: true }),
	bench('counters cost', 30, {
		smoke: '--ms 10 --runs 1',
		columns: ['what', 'mesh µs', 'Redis µs', 'ratio'],
	}),
	bench('counters saturated', 200, { name: 'saturated', smoke: '--floods even --seconds 0.1 --runs 1' }),
	bench('messages plain keys --only 100 --ms 150 --turns 15', 240, {
		smoke: '--ms 10 --turns 1',
		hasBaseline: true,
		columns: ['what', ...inUnit('µs', ['mesh', 'NATS', 'NATS tuned', 'TCP']), 'ratio'],
		moreColumns: inUnit('per s', ['mesh', 'NATS', 'NATS tuned', 'TCP']),
	}),
	peers('processes', 450, ['Alertmanager']),
	{ ...peers('micro', 35), columns: ['what', 'longbow-mesh', 'memberlist', 'ratio'] },
	bench('restart --runs 1', 35, { columns: ['routing', 'failed in restarts', 'failed after SIGKILL'] }),
	bench('churn --seconds 5', 50, {
		smoke: '--members 200 --seconds 1',
		hasBaseline: true,
		columns: ['what', 'turns', 'at most 5 ms', 'longest ms'],
	}),
	bench('ring --runs 3', 20, {
		smoke: '--runs 1',
		columns: ['ring', 'M owners/s', 'ours is faster by', 'most loaded / mean'],
	}),
	bench('routing', 250, {
		smoke: '--runs 1 --joining 500',
		hasBaseline: true,
		columns: ['what', 'µs', 'compared with', 'ratio'],
	}),
	bench('failover cost', 60, { name: 'failover-cost', smoke: '--turns 1 --requests 100' }),
	bench('store', 150, { smoke: '--keys 1000' }),
	bench('jobs --part moves --beside a09a04b4', 170, { name: 'job-moves', smoke: '--rounds 1 --jobs 40' }),
	bench('jobs --part failing --jobs 40 --beside a09a04b4', 150, { name: 'job-failures', smoke: '--rounds 1' }),
	bench('jobs --part rollout --beside a09a04b4', 240, { name: 'job-rollout', smoke: '--jobs 100 --members 5' }),
	bench('counters joins --runs 1', 90, { name: 'counter-joins', smoke: '--keys 1000' }),
	bench('counters flood', 150, { name: 'counter-flood', smoke: '--flood 1000' }),
	bench('registries --runs 3', 40, { smoke: '--entries 100 --runs 1' }),
	bench('tracing --ms 150', 60, { smoke: '--ms 10 --turns 1' }),
	bench('package-size', 5),
	simulated('sim-networks', 25, {
		smoke: '--minutes 0.1 --runs 1',
		columns: ['network', 'members', 'false suspicions per hour', 'kill to avoided, ms', 'kill to dead, ms'],
	}),
	simulated('busy simulated', 45, { name: 'busy-simulated', smoke: '--members 4 --runs 1' }),
	simulated('mass-loss sizes', 70, { name: 'mass-loss-sizes', smoke: '--smoke' }),
	simulated('mass-loss minority', 30, { name: 'mass-loss-minority', smoke: '--smoke' }),
	simulated('failover', 90, { smoke: '--seeds 1 --requests 60' }),
	simulated('lifeguard', 40, {
		args: ['lifeguard', '--variants', 'all on,plain', '--for', '32768'],
		smoke: '--stalled 1 --for 128',
	}),
	simulated('gray --seconds 60 --seeds 1', 15, {
		smoke: '--seconds 10',
		columns: ['faulty', 'healthy evicted', 'dead in half of views, s', 'suspect later, %'],
	}),
	simulated('week', 200, { smoke: '--members 10 --only join' }),
	simulated('overload slow', 600, { smoke: '--members 20' }),
	simulated('overload busy', 100, { name: 'overload-busy', smoke: '--members 20' }),
	simulated('sim-sizes', 150, { smoke: '--members 10 --seeds 1' }),
	simulated('sim-gossip --rates 10,30,60,120', 30, { smoke: '--members 10 --seconds 1' }),
	simulated('mass-start simulated', 100, {
		name: 'mass-start-simulated',
		smoke: '--members 10',
	}),
];
