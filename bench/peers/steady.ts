// Compares CPU time, traffic and memory of idle nodes.

import { setTimeout } from 'node:timers/promises';
import type { Contender } from '../../test/support/peers/contender.ts';
import { type Bench, startIdle, withAll } from './bench.ts';
import { Comparison } from './comparison.ts';

/** Resource use per node. */
interface Load {
	/** Percent of one core, user and system. */
	readonly cpu: number;
	readonly packetsPerS: number;
	readonly bytesPerS: number;
	readonly processMB: number;
}

export async function steady({ report, sides, quick, nodes, runs }: Bench): Promise<void> {
	const seconds = quick ? 3 : 10;
	for (const size of nodes ?? [100]) {
		await withAll(sides, async (contenders) => {
			await startIdle(contenders, size, true);
			// All sides are measured in the same windows, so that they see the same machine load.
			const loads = contenders.map((): Load[] => []);
			for (let run = 0; run < (runs ?? 3); run++)
				await Promise.all(contenders.map(async (each, i) => loads[i]!.push(await measure(each, size, seconds))));
			new Comparison(report, 'steady', sides).add(size, loads, {
				'idle CPU per node, % of a core': ({ cpu }) => cpu,
				'idle packets/s per node': ({ packetsPerS }) => packetsPerS,
				'idle bytes/s per node': ({ bytesPerS }) => bytesPerS,
				'memory of the process, MB': ({ processMB }) => processMB,
			});
		});
	}
}

async function measure(contender: Contender, nodes: number, seconds: number): Promise<Load> {
	const before = { ...(await contender.ask('traffic', {})), cpu: contender.cpuSeconds, at: performance.now() };
	await setTimeout(seconds * 1_000);
	const nodeSeconds = (nodes * (performance.now() - before.at)) / 1_000;
	const cpu = (100 * (contender.cpuSeconds - before.cpu)) / nodeSeconds;
	const { packets, bytes } = await contender.ask('traffic', {});
	return {
		cpu,
		packetsPerS: (packets - before.packets) / nodeSeconds,
		bytesPerS: (bytes - before.bytes) / nodeSeconds,
		processMB: contender.rssBytes / 1e6,
	};
}
