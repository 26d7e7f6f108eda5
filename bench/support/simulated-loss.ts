// Simulates the loss of most hosts of a cluster, and the opposite case: a minority that is cut off and returns.

import { Cluster, type SimHost } from '../../src/sim/index.ts';
import type { MeshEvent } from '../../src/swim/index.ts';

/** Suspicions and deaths of healthy members, summed over views. */
interface Harm {
	suspicions: number;
	deaths: number;
}

export interface LossOutcome extends Harm {
	/** Until no survivor routes to a dead host any more. Infinite if that takes longer than `LIMIT_MS`. */
	readonly routesMs: number;
	/** Until every survivor has declared all of them dead. */
	readonly viewsMs: number;
	/** The most packets that one survivor has sent in one second. */
	readonly peakPackets: number;
}

export interface ReturnOutcome extends Harm {
	readonly awayMs: number;
	/** From the return until all members stay alive in all views. Infinite if that takes longer than `AFTERMATH_MS`. */
	readonly healMs: number;
}

/** Milliseconds, or until a member of the minority declares one of the majority dead. */
export type Absence = number | 'first death';

type StateEvent = Extract<MeshEvent, { type: 'state' }>;

const WARM_UP_MS = 5_000;
const LIMIT_MS = 240_000;
/** Longer than any suspicion that the return can cause. */
const AFTERMATH_MS = 40_000;
/** The interval at which routes are sampled. */
const SAMPLE_MS = 100;

function startCluster(size: number, seed: number): { cluster: Cluster; hosts: SimHost[] } {
	const cluster = new Cluster({ seed });
	const hosts = cluster.addAcquainted(Array.from({ length: size }, (_, i) => `node-${i + 1}`));
	for (const host of hosts) cluster.discover(host, hosts.slice(-2));
	cluster.run(WARM_UP_MS);
	return { cluster, hosts };
}

function onState(cluster: Cluster, listener: (host: SimHost, event: StateEvent) => void): void {
	cluster.observe({ event: (host, event) => event.type === 'state' && listener(host, event) });
}

/** Counts from now on what the hosts of one side hold against each other. */
function countHarm(cluster: Cluster, side: readonly SimHost[]): Harm {
	const names = new Set(side.map(({ name }) => name));
	const harm = { suspicions: 0, deaths: 0 };
	onState(cluster, (host, { member, to }) => {
		if (!names.has(host.name) || !names.has(member.name)) return;
		if (to === 'suspect') harm.suspicions++;
		if (to === 'dead') harm.deaths++;
	});
	return harm;
}

/** Returns a function that gives the highest number of packets that one host has sent in one second. */
function watchPeak(cluster: Cluster): () => number {
	const counts = new Map<SimHost, number[]>();
	const startedAt = cluster.now;
	cluster.observe({
		packet(host, _to, _bytes, at) {
			const [seconds, second] = [counts.get(host) ?? [], Math.floor((at - startedAt) / 1_000)];
			seconds[second] = (seconds[second] ?? 0) + 1;
			counts.set(host, seconds);
		},
	});
	return () => Math.max(...[...counts.values()].flat());
}

/** All hosts but the survivors fail at once, so that not even their kernels answer. */
export function loseHosts(survivors: number, size: number, seed: number): LossOutcome {
	const { cluster, hosts } = startCluster(size, seed);
	const [kept, failed] = [hosts.slice(0, survivors), hosts.slice(survivors)];
	const failedNames = new Set(failed.map(({ name }) => name));
	/** The failed members that each survivor has yet to declare dead. */
	const listed = new Map(kept.map((host) => [host, new Set(failedNames)]));
	onState(cluster, (host, { member, to }) => {
		if (to === 'dead') listed.get(host)!.delete(member.name);
		else if (failedNames.has(member.name)) listed.get(host)!.add(member.name);
	});
	const routesToFailed = (host: SimHost): boolean =>
		[...listed.get(host)!].some((name) => {
			const member = host.machine.member(name);
			return member?.state === 'alive';
		});
	const [harm, peak] = [countHarm(cluster, kept), watchPeak(cluster)];

	for (const host of failed) cluster.kill(host, 'machine');
	let [routesMs, viewsMs] = [Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY];
	for (let ms = SAMPLE_MS; ms <= Math.min(viewsMs, LIMIT_MS); ms += SAMPLE_MS) {
		cluster.run(SAMPLE_MS);
		routesMs = kept.some(routesToFailed) ? Number.POSITIVE_INFINITY : Math.min(routesMs, ms);
		if ([...listed.values()].every((names) => names.size === 0)) viewsMs = ms;
	}
	return { routesMs, viewsMs, peakPackets: peak(), ...harm };
}

/** A partition separates the minority from the rest and from the seeds. The harm is that on the majority's side. */
export function cutOffMinority(minority: number, size: number, absence: Absence, seed: number): ReturnOutcome {
	const { cluster, hosts } = startCluster(size, seed);
	const away = new Set(hosts.slice(0, minority).map(({ name }) => name));
	const harm = countHarm(cluster, hosts.slice(minority));
	let [notAlive, changedAt, hasDeclaredDeath] = [0, 0, false];
	onState(cluster, (host, { member, from, to }) => {
		notAlive += Number(from === 'alive') - Number(to === 'alive');
		changedAt = cluster.now;
		hasDeclaredDeath ||= to === 'dead' && away.has(host.name) && !away.has(member.name);
	});

	const cutAt = cluster.now;
	const applies = (from: SimHost, to: SimHost): boolean => away.has(from.name) !== away.has(to.name);
	const heal = cluster.network.impose({ applies, packetLoss: 1, streams: false });
	if (absence === 'first death') cluster.runUntil(() => hasDeclaredDeath, LIMIT_MS);
	else cluster.run(absence);
	heal();
	const returnedAt = cluster.now;
	cluster.run(AFTERMATH_MS);
	const healMs = notAlive > 0 ? Number.POSITIVE_INFINITY : Math.max(0, changedAt - returnedAt);
	return { awayMs: returnedAt - cutAt, healMs, ...harm };
}
