// Simulates a partition with activity on both sides, heals it, and reports the convergence time and lost updates.

import { type Random, randomBelow, seededRandom, shuffle } from '../../src/base/index.ts';
import { Cluster, type HostOptions, type SimHost } from '../../src/sim/index.ts';
import { DEFAULTS, type MeshEvent } from '../../src/swim/index.ts';
import { Agreement } from './agreement.ts';

export interface PartitionOptions {
	readonly seed: number;
	/** The initial number of hosts, of which `minority` are on the second side. */
	readonly nodes: number;
	readonly minority: number;
	readonly lastsMs: number;
	readonly streams: boolean;
	/** Factor applied to all protocol durations. Default 1. */
	readonly timesScale?: number;
	/** Packet loss within each side while the partition lasts. Default 0. */
	readonly loss?: number;
}

export interface HealOutcome {
	/** Time from healing until all views, digests and rings are correct; undefined after 20 reconnect intervals. */
	readonly tookMs: number | undefined;
	/** Describes each change made during the partition that some host still lacks at the end. */
	readonly lost: readonly string[];
	/** Running members that their own side falsely declared dead, before and after healing. */
	readonly deathsBefore: readonly string[];
	readonly deathsAfter: readonly string[];
	/** State changes of running members after convergence; 0 in a stable cluster. */
	readonly disturbances: number;
	/** UDP bytes sent per host between healing and convergence. */
	readonly bytesPerNode: number;
}

/** The timeout for convergence, and how long it must then hold, in reconnect intervals. */
const TIMEOUT_INTERVALS = 20;
const QUIET_INTERVALS = 2;
/** Convergence checks per protocol period. */
const CHECKS_PER_PERIOD = 20;
/** Hosts per side that change their tags during the partition. The first also changes its ring weight. */
const TAG_CHANGES = 5;
const SEED_HOSTS = 3;

/** Runs the scenario. The outcome is deterministic. */
export function partitionAndHeal(options: PartitionOptions): HealOutcome {
	return new Partition(options).run();
}

/** Returns options with every protocol duration multiplied by `scale`. */
export function scaledTimes(scale: number): HostOptions {
	// Clamp to the largest value that the configuration accepts.
	const within = (ms: number, most: number): number => Math.min(ms * scale, most);
	return {
		protocolPeriodMs: DEFAULTS.protocolPeriodMs * scale,
		ackTimeoutMs: DEFAULTS.ackTimeoutMs * scale,
		suspicionTimeoutMs: Number(DEFAULTS.suspicionTimeoutMs) * scale,
		gossipIntervalMs: DEFAULTS.gossipIntervalMs * scale,
		gossipToTheDeadMs: DEFAULTS.gossipToTheDeadMs * scale,
		pushPullIntervalMs: DEFAULTS.pushPullIntervalMs * scale,
		reconnectIntervalMs: DEFAULTS.reconnectIntervalMs * scale,
		tombstoneMs: within(DEFAULTS.tombstoneMs, 30 * 86_400_000),
		silentTombstoneMs: within(DEFAULTS.silentTombstoneMs, 30 * 86_400_000),
		streamTimeoutMs: within(DEFAULTS.streamTimeoutMs, 600_000),
		leaveTimeoutMs: within(DEFAULTS.leaveTimeoutMs, 600_000),
	};
}

class Partition {
	readonly #options: PartitionOptions;
	readonly #random: Random;
	readonly #cluster: Cluster;
	readonly #agreement: Agreement;
	readonly #periodMs: number;
	readonly #intervalMs: number;
	readonly #sideOf = new Map<string, 0 | 1>();
	/** The tag changes, joins and departures that happened during the partition. */
	readonly #tags = new Map<string, Readonly<Record<string, string>>>();
	readonly #joined: string[] = [];
	readonly #gone: string[] = [];
	/** Leaves in progress, by command ID. */
	readonly #leaves = new Map<number, SimHost>();
	readonly #deaths = { before: new Set<string>(), after: new Set<string>() };
	#healed = false;
	#agreed = false;
	#disturbances = 0;
	#bytes = 0;

	constructor(options: PartitionOptions) {
		const { seed, streams, timesScale = 1 } = options;
		this.#options = options;
		this.#random = seededRandom(seed ^ 0x5eed_0003);
		this.#periodMs = DEFAULTS.protocolPeriodMs * timesScale;
		this.#intervalMs = DEFAULTS.reconnectIntervalMs * timesScale;
		this.#cluster = new Cluster({ seed, host: { streams, ...scaledTimes(timesScale) } });
		this.#agreement = new Agreement(this.#cluster);
		this.#cluster.observe(this.#agreement.observer);
		this.#cluster.observe({
			event: (host, event) => this.#event(host, event),
			packet: (_from, _to, packet) => {
				if (this.#healed && !this.#agreed) this.#bytes += packet.length;
			},
			settled: (_host, id) => this.#leaveSettled(id),
		});
	}

	run(): HealOutcome {
		const cluster = this.#cluster;
		this.#start();
		const heal = this.#part();
		cluster.run(this.#options.lastsMs);
		heal();
		this.#healed = true;
		const tookMs = this.#untilAgreed();
		const sent = this.#bytes / cluster.hosts.size;
		this.#agreed = true;
		cluster.run(QUIET_INTERVALS * this.#intervalMs);
		return {
			tookMs,
			lost: this.#lost(),
			deathsBefore: [...this.#deaths.before],
			deathsAfter: [...this.#deaths.after],
			disturbances: tookMs === undefined ? 0 : this.#disturbances,
			bytesPerNode: Math.round(sent),
		};
	}

	/** Starts a converged cluster, lets it settle, and advances to a random point in the reconnect interval. */
	#start(): void {
		const { nodes, minority } = this.#options;
		const order = Array.from({ length: nodes }, (_, i) => i);
		shuffle(this.#random, order, nodes);
		const names = Array.from({ length: nodes }, (_, i) => `n${i}`);
		for (const [place, i] of order.entries()) this.#sideOf.set(names[i]!, place < minority ? 1 : 0);
		const hosts = this.#cluster.addAcquainted(names);
		this.#agreement.beginAcquainted(hosts);
		for (const host of hosts) this.#cluster.discover(host, hosts.slice(0, SEED_HOSTS));
		this.#cluster.run(20 * this.#periodMs + randomBelow(this.#random, this.#intervalMs));
	}

	/** Starts the partition and schedules each side's activity. Returns a function that heals it. */
	#part(): () => void {
		const { network } = this.#cluster;
		const { weather } = network;
		const end = network.impose({
			applies: (from, to) => this.#sideOf.get(from.name) !== this.#sideOf.get(to.name),
			packetLoss: 1,
			streams: false,
		});
		network.weather = { ...weather, loss: this.#options.loss ?? 0 };
		this.#scheduleActivity(0);
		this.#scheduleActivity(1);
		return () => {
			end();
			network.weather = weather;
		};
	}

	/** Schedules a leave, a crash, a join and some tag changes at random times during the partition. */
	#scheduleActivity(side: 0 | 1): void {
		const cluster = this.#cluster;
		const hosts = [...cluster.hosts.values()].filter((host) => this.#sideOf.get(host.name) === side);
		const order = hosts.map((_, i) => i);
		shuffle(this.#random, order, order.length);
		const [leaver, victim, ...others] = order.map((i) => hosts[i]!) as [SimHost, SimHost, ...SimHost[]];
		const plan = (act: () => void): void =>
			cluster.time.after(randomBelow(this.#random, Math.ceil(this.#options.lastsMs)), act);
		plan(() => {
			this.#gone.push(leaver.name);
			this.#agreement.leaving.add(leaver);
			this.#leaves.set(cluster.ask(leaver, { type: 'leave' }), leaver);
		});
		plan(() => {
			this.#gone.push(victim.name);
			cluster.kill(victim);
		});
		plan(() => {
			const name = `new-${side}`;
			this.#sideOf.set(name, side);
			this.#joined.push(name);
			cluster.discover(cluster.add(name), others.slice(0, SEED_HOSTS));
		});
		for (const [i, host] of others.slice(0, TAG_CHANGES).entries()) {
			plan(() => {
				const tags = { told: `by side ${side} at ${Math.round(cluster.now)}`, ...(i === 0 && { w: '3' }) };
				this.#tags.set(host.name, tags);
				cluster.ask(host, { type: 'set-tags', tags });
			});
		}
	}

	#leaveSettled(id: number): void {
		const host = this.#leaves.get(id);
		if (host) this.#cluster.time.after(0, () => this.#cluster.kill(host));
	}

	#event(host: SimHost, event: MeshEvent): void {
		if (event.type !== 'state') return;
		const { name } = event.member;
		const isRunning = this.#cluster.hosts.has(name) && !this.#gone.includes(name);
		// Ignore stopped members: they may still change from dead to left.
		if (this.#agreed && isRunning) this.#disturbances++;
		if (event.to !== 'dead' || !isRunning || this.#sideOf.get(host.name) !== this.#sideOf.get(name)) return;
		this.#deaths[this.#healed ? 'after' : 'before'].add(name);
	}

	#untilAgreed(): number | undefined {
		const cluster = this.#cluster;
		const healedAt = cluster.now;
		const until = healedAt + TIMEOUT_INTERVALS * this.#intervalMs;
		while (!this.#agreement.isReached()) {
			if (cluster.now >= until) return undefined;
			cluster.run(this.#periodMs / CHECKS_PER_PERIOD);
		}
		return cluster.now - healedAt;
	}

	/** Lists the changes that some running host is missing. */
	#lost(): string[] {
		const lost: string[] = [];
		for (const { name, machine } of this.#agreement.running) {
			const stateOf = (other: string): string => machine.member(other)?.state ?? 'none';
			for (const joined of this.#joined)
				if (stateOf(joined) !== 'alive') lost.push(`${name} does not know that ${joined} has joined`);
			for (const gone of this.#gone)
				if (['alive', 'suspect'].includes(stateOf(gone))) lost.push(`${name} does not know that ${gone} is gone`);
			for (const [other, tags] of this.#tags) {
				const held = machine.member(other);
				const isHeld = Object.entries(tags).every(([key, value]) => held?.tags[key] === value);
				if (held?.state !== 'alive' || !isHeld) lost.push(`${name} holds ${other} ${held?.state} without its new tags`);
			}
		}
		return [...lost, ...this.#agreement.differences()];
	}
}
