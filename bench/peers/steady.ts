// Compares CPU time, traffic and memory of idle nodes, with a bare UDP echo as the baseline.

import { setTimeout } from 'node:timers/promises';
import type { Contender, Side } from '../../test/support/peers/contender.ts';
import { type Bench, inTurns, startIdle } from './bench.ts';
import { Comparison } from './comparison.ts';
import { ourProgram } from './ours.ts';

/** Resource use per node. */
interface Load {
	/** Percent of one core, user and system. */
	readonly cpu: number;
	readonly packetsPerS: number;
	readonly bytesPerS: number;
	/** Growth of the process's RSS since before the first node started, per node. */
	readonly rssKiB: number;
	readonly processMiB: number;
}

const KIB = 1_024;
/** The packet rate and size of an idle node. Half of the packets are replies. */
const ECHO = { packetsPerS: 10, packetBytes: 32 };

const CPU = 'CPU % per node';

export async function steady({ report, sides, quick, nodes, runs }: Bench): Promise<void> {
	const seconds = quick ? 10 : 15;
	const [us] = sides as [Side];
	for (const size of nodes ?? [100]) {
		const floor = { name: 'bare echo', program: ourProgram({ kind: 'echo', nodes: size, ...ECHO }) };
		const loads = await inTurns([...sides, floor], runs ?? (quick ? 1 : 5), `steady, ${size} nodes`, (contender) =>
			measure(contender, size, seconds),
		);
		new Comparison(report, 'steady', sides).add(size, loads, {
			[CPU]: ({ cpu }) => cpu,
			'packets/s per node': ({ packetsPerS }) => packetsPerS,
			'bytes/s per node': ({ bytesPerS }) => bytesPerS,
			'RSS KiB per node': ({ rssKiB }) => rssKiB,
			'RSS MiB, process': ({ processMiB }) => processMiB,
		});
		const [ours, echoes] = [loads[0]!, loads.at(-1)!];
		new Comparison(report, 'steady', [us, floor]).add(size, [ours, echoes], { [CPU]: ({ cpu }) => cpu });
		const above = ours.map(({ cpu, packetsPerS }, run) => (1e4 * (cpu - echoes[run]!.cpu)) / packetsPerS);
		new Comparison(report, 'steady', [us]).add(size, [above], { 'µs per packet above the echo': (each) => each });
	}
}

async function measure(contender: Contender, nodes: number, seconds: number): Promise<Load> {
	// Wait for a first response before reading the baseline memory.
	await contender.ask('traffic', {});
	const empty = contender.rssBytes;
	await startIdle([contender], nodes, true);
	const before = { ...(await contender.ask('traffic', {})), cpu: contender.cpuSeconds, at: performance.now() };
	await setTimeout(seconds * 1_000);
	const nodeSeconds = (nodes * (performance.now() - before.at)) / 1_000;
	const cpu = (100 * (contender.cpuSeconds - before.cpu)) / nodeSeconds;
	const { packets, bytes } = await contender.ask('traffic', {});
	return {
		cpu,
		packetsPerS: (packets - before.packets) / nodeSeconds,
		bytesPerS: (bytes - before.bytes) / nodeSeconds,
		rssKiB: (contender.rssBytes - empty) / nodes / KIB,
		processMiB: contender.rssBytes / KIB / KIB,
	};
}
