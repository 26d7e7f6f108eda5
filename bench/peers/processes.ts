// Compares longbow-mesh with Alertmanager at one process per node, by polling their member counts.

import { setTimeout } from 'node:timers/promises';
import { Contender, type Program } from '../../test/support/peers/contender.ts';
import type { Found } from '../../test/support/peers/found.ts';
import { TIMEOUT_MS } from '../../test/support/peers/protocol.ts';
import { startAlertmanager } from './alertmanager.ts';
import { type Bench, logProgress } from './bench.ts';
import { BASELINE, Comparison, type Figures } from './comparison.ts';
import type { OneNode } from './one-node.ts';
import { ourProgram } from './ours.ts';

type Start = (name: string, seeds: readonly string[]) => Promise<OneNode>;

interface Run {
	/** Start-up time: from spawning the processes until all respond. */
	readonly upMs: number | null;
	readonly joinMs: number | null;
	readonly cpu: number;
	readonly rssMB: number;
	/** Time from each kill until the first and the last survivor has removed the member. */
	readonly firstMs: readonly (number | null)[];
	readonly allMs: readonly (number | null)[];
}

const ROWS: Figures<Run> = {
	'CPU % per node': ({ cpu }) => cpu,
	'memory per node, MB': ({ rssMB }) => rssMB,
	'all start at once: all answer, ms': ({ upMs }) => upMs,
	'all start at once: complete, ms': ({ joinMs }) => joinMs,
	'crash: gone from the first view, ms': ({ firstMs }) => firstMs,
	'crash: gone from all views, ms': ({ allMs }) => allMs,
};
/** The polling interval, and so the timing resolution. Faster polling would load the nodes. */
const POLL_MS = 50;
const SETTLE_MS = 5_000;
const MB = 1e6;

export async function processes({ report, sides, quick, nodes, runs }: Bench, alertmanager: Found): Promise<void> {
	const kinds: { name: string; start: Start }[] = [{ name: 'longbow-mesh', start: startOurs.bind(null, ourProgram()) }];
	if ('version' in alertmanager) kinds.push({ name: 'Alertmanager', start: startAlertmanager });
	const baseline = sides.find(({ name }) => name === BASELINE);
	if (baseline) kinds.push({ name: BASELINE, start: startOurs.bind(null, baseline.program) });
	const beside = new Comparison(report, 'processes', kinds);
	for (const size of nodes ?? [quick ? 5 : 10]) {
		const measured = kinds.map((): Run[] => []);
		const times = runs ?? (quick ? 3 : 5);
		for (let run = 0; run < times; run++) {
			for (const [i, { name, start }] of kinds.entries()) {
				logProgress(`processes, ${size} nodes: run ${run + 1} of ${times}, ${name}`);
				measured[i]!.push(await measure(start, size, quick));
			}
		}
		beside.add(size, measured, ROWS);
	}
}

async function measure(start: Start, size: number, quick: boolean): Promise<Run> {
	const seconds = quick ? 3 : 10;
	const nodes: OneNode[] = [];
	try {
		const seed = await start('node-0', []);
		nodes.push(seed);
		await eachHolds(nodes, 1);
		const began = performance.now();
		const starts = Array.from({ length: size - 1 }, (_, i) => start(`node-${i + 1}`, [seed.address]));
		nodes.push(...(await Promise.all(starts)));
		const { upMs, allMs: joinMs } = await eachHolds(nodes, size, began);
		await setTimeout(SETTLE_MS);
		const used = (): number => nodes.reduce((sum, node) => sum + node.cpuSeconds, 0);
		const before = used();
		await setTimeout(seconds * 1_000);
		const cpu = (100 * (used() - before)) / seconds / size;
		const rssMB = nodes.reduce((sum, node) => sum + node.rssBytes, 0) / size / MB;
		const kills: Awaited<ReturnType<typeof eachHolds>>[] = [];
		for (let i = 1; i <= (quick ? 1 : 2); i++) {
			// Crashes in quick succession would look like a partition.
			if (i > 1) await setTimeout(SETTLE_MS);
			const [victim] = nodes.splice(1, 1);
			const killedAt = performance.now();
			await victim![Symbol.asyncDispose]();
			kills.push(await eachHolds(nodes, size - 1, killedAt));
			nodes.push(await start(`again-${i}`, [seed.address]));
			await eachHolds(nodes, size);
		}
		return {
			upMs,
			joinMs,
			cpu,
			rssMB,
			firstMs: kills.map(({ firstMs }) => firstMs),
			allMs: kills.map(({ allMs }) => allMs),
		};
	} finally {
		await Promise.all(nodes.map((node) => node[Symbol.asyncDispose]()));
	}
}

/** Polls until every node has `count` members. Also returns when all responded and when the first reached the count. */
async function eachHolds(
	nodes: readonly OneNode[],
	count: number,
	began: number = performance.now(),
): Promise<Pick<Run, 'upMs'> & { readonly firstMs: number | null; readonly allMs: number | null }> {
	let upMs: number | null = null;
	let firstMs: number | null = null;
	while (performance.now() - began < TIMEOUT_MS) {
		const held = await Promise.all(nodes.map((node) => node.members()));
		const elapsed = performance.now() - began;
		if (!held.includes(0)) upMs ??= elapsed;
		if (held.includes(count)) firstMs ??= elapsed;
		if (held.every((members) => members === count)) return { upMs, firstMs, allMs: elapsed };
		await setTimeout(POLL_MS);
	}
	return { upMs, firstMs, allMs: null };
}

async function startOurs(program: Program, name: string, seeds: readonly string[]): Promise<OneNode> {
	const contender = new Contender({ name, program });
	const { address } = await contender.ask('member', { name, seeds });
	return {
		address,
		get cpuSeconds() {
			return contender.cpuSeconds;
		},
		get rssBytes() {
			return contender.rssBytes;
		},
		members: async () => (await contender.ask('members', {})).count,
		[Symbol.asyncDispose]: () => contender[Symbol.asyncDispose](),
	};
}
