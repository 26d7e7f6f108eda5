// Starts a cluster on real sockets in a network namespace, at once or in waves, and waits for complete views.

import { setTimeout } from 'node:timers/promises';
import { Contender, type Side } from '../../test/support/peers/contender.ts';
import type { Census } from '../../test/support/peers/protocol.ts';
import { holdsWithin } from '../../test/support/until.ts';
import { HostNetwork, hostAddress } from './host-network.ts';
import { type Row, round, spread } from './report.ts';
import type { StartPlan } from './simulated-start.ts';

/** The processes of all nodes other than seeds. A seed has its own, because they would block its event loop. */
const SHARED_PROCESSES = 2;
const POLL_MS = 250;
/** Longer than the suspicion timeout, so that the last suspicions of a start can end in a death. */
const SETTLE_MS = 6_000;

export interface RealStart extends Census {
	/** `Infinity` if the views were not complete within the limit. */
	readonly seconds: number;
	readonly cores: number;
	readonly bytes: number;
}

/** Each wave of `wave` nodes starts when all views have the previous ones. */
export async function startReal(plan: StartPlan, wave: number, { name, program }: Side): Promise<RealStart> {
	const network = new HostNetwork();
	const startedAt = performance.now();
	const elapsedMs = (): number => performance.now() - startedAt;
	const processes = Array.from(
		{ length: plan.seeds + SHARED_PROCESSES },
		() => new Contender({ name, program: network.inside(program) }),
	);
	const hosts = Array.from({ length: plan.members }, (_, i) => hostAddress(i));
	const { streams, protocolPeriodMs: periodMs } = plan.options;
	const settings = { nodes: plan.members, seeds: hosts.slice(0, plan.seeds), streams, periodMs };
	const processOf = (host: string, i: number): number =>
		settings.seeds.includes(host) ? settings.seeds.indexOf(host) : plan.seeds + (i % SHARED_PROCESSES);
	const areViewsComplete = async (): Promise<boolean> => {
		const { sizes } = await censusOf(processes);
		return sizes.every((size) => size === sizes.length);
	};
	let isComplete = true;
	while (hosts.length > 0 && isComplete) {
		const next = hosts.splice(0, wave);
		const shareOf = (index: number): string[] => next.filter((host, i) => processOf(host, i) === index);
		await Promise.all(processes.map((each, index) => each.ask('grow', { ...settings, hosts: shareOf(index) })));
		isComplete = await holdsWithin(areViewsComplete, plan.limitMs - elapsedMs(), POLL_MS);
	}
	const seconds = elapsedMs() / 1_000;
	const cores = sum(processes, 'cpuSeconds') / seconds;
	if (isComplete) await setTimeout(SETTLE_MS);
	const census = await censusOf(processes);
	const bytes = sum(processes, 'rssBytes');
	await Promise.all(processes.map((each) => each[Symbol.asyncDispose]()));
	return { ...census, seconds: isComplete ? seconds : Number.POSITIVE_INFINITY, cores, bytes };
}

export function summaryOf(runs: readonly RealStart[]): Row {
	const median = (read: (run: RealStart) => number): number => round(spread(runs.map(read)).median);
	const shown = (seconds: number): number | string => (Number.isFinite(seconds) ? round(seconds) : 'no');
	const times = spread(runs.map(({ seconds }) => seconds));
	return {
		runs: runs.length,
		'complete, s': shown(times.median),
		'slowest, s': shown(times.max),
		'median view': median(({ sizes }) => spread(sizes).median),
		'false suspicions': median(({ suspicions }) => suspicions),
		'false deaths': sum(runs, 'deaths'),
		'of seeds': sum(runs, 'seedDeaths'),
		'busy cores': median(({ cores }) => cores),
		MB: median(({ bytes }) => bytes / 1e6),
	};
}

async function censusOf(processes: readonly Contender[]): Promise<Census> {
	const parts = await Promise.all(processes.map((each) => each.ask('census', {})));
	return {
		sizes: parts.flatMap(({ sizes }) => sizes),
		suspicions: sum(parts, 'suspicions'),
		deaths: sum(parts, 'deaths'),
		seedDeaths: sum(parts, 'seedDeaths'),
	};
}

function sum<Field extends string>(items: readonly Readonly<Record<Field, number>>[], field: Field): number {
	return items.reduce((total, item) => total + item[field], 0);
}
