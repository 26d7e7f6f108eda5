// Compares false suspicions, false deaths and traffic in a healthy cluster with packet loss and no TCP.

import { setTimeout } from 'node:timers/promises';
import type { Contender } from '../../test/support/peers/contender.ts';
import type { Traffic } from '../../test/support/peers/protocol.ts';
import { type Bench, startIdle, withAll } from './bench.ts';
import { Comparison } from './comparison.ts';

const HEADER_BYTES = 28;
const RATE = 0.2;

export async function loss({ report, sides, quick, nodes }: Bench): Promise<void> {
	const seconds = quick ? 5 : 40;
	const what = `${RATE * 100} % loss, UDP only`;
	for (const size of nodes ?? [30]) {
		await withAll(sides, async (contenders) => {
			await startIdle(contenders, size, false);
			const runs = await Promise.all(contenders.map(async (contender) => [await measure(contender, seconds)]));
			const perNode = (total: number): number => total / size / seconds;
			new Comparison(report, 'loss', sides).add(size, runs, {
				[`${what}: false suspicions per minute`]: ({ suspicions }) => (60 * suspicions) / seconds,
				[`${what}: members declared dead in ${seconds} s`]: ({ deadMembers }) => deadMembers,
				[`${what}: packets/s per node`]: ({ packets }) => perNode(packets),
				[`${what}: bytes/s per node, with headers`]: ({ bytes, packets }) => perNode(bytes + HEADER_BYTES * packets),
			});
		});
	}
}

/** Returns the traffic and the false positives during a period of packet loss. */
async function measure(contender: Contender, seconds: number): Promise<Traffic> {
	const before = await contender.ask('traffic', {});
	await contender.ask('loss', { rate: RATE });
	await setTimeout(seconds * 1_000);
	const after = await contender.ask('traffic', {});
	return { ...after, packets: after.packets - before.packets, bytes: after.bytes - before.bytes };
}
