// A service of many whole simulated nodes, with the actions of its operator, and a record of what goes wrong.

import { internalsOf, type Mesh, runService } from '../../../src/mesh/index.ts';
import type { Memberlist } from '../../../src/swim/index.ts';
import type { NodeOptions } from '../../../src/testing/index.ts';
import type { SimCluster } from '../../../src/testing/sim-cluster.ts';

const BUSY_ONE_IN = 20;
const TURN_MS = 100;
const SEEDS = 3;
const POLL_MS = 100;
const LIMIT_MS = 300_000;

export interface Plan {
	readonly size: number;
	readonly streams: boolean;
	/** Whether one member in twenty is busy. The first seed is one of them. */
	readonly isBusy: boolean;
}

export class Deployment {
	readonly cluster: SimCluster;
	/** The members that a view has declared dead, although they were healthy or had stopped gracefully. */
	readonly falselyDead = new Set<string>();
	/** The most packets that have arrived at one node within a second. */
	peakPackets = 0;
	/** Whether a fault of the network or a pause justifies a death. */
	isCutOff: (viewer: string, member: string) => boolean = () => false;
	readonly #plan: Plan;
	readonly #options: Partial<NodeOptions>;
	readonly #running = new Map<string, Mesh>();
	/** The first of these are the seeds of a new node. */
	readonly #ready = new Set<string>();
	readonly #failed = new Set<string>();
	#started = 0;

	constructor(cluster: SimCluster, plan: Plan, options: Partial<NodeOptions>) {
		this.cluster = cluster;
		this.#plan = plan;
		this.#options = { streams: plan.streams, ...options };
		// The trace would have a line for each pair of members.
		cluster.log = () => undefined;
	}

	/** The running members, oldest first. */
	get names(): string[] {
		return [...this.#running.keys()];
	}

	/** The member for an event that concerns only one. It is busy if any member is. */
	get subject(): string {
		return this.names.findLast(hasBusyName)!;
	}

	/** Starts nodes up to the planned size. They gossip each update only once meanwhile, which saves most of the time. */
	async fill(): Promise<void> {
		const first = await this.#spawn(this.#nextName());
		this.#ready.add(first.name);
		await this.cluster.sleep(5_000);
		await Promise.all(Array.from({ length: this.#plan.size - 1 }, () => this.#spawn(this.#nextName())));
		const restores = this.cluster.nodes.map(gossipOnce);
		await this.settle();
		await this.until('gossip has ended', () => this.cluster.nodes.every(hasNothingToGossip));
		for (const restore of restores) restore();
		// A node that is busy from its start opens its watches only later.
		await this.cluster.sleep(2_000);
		for (const name of this.names) {
			this.#ready.add(name);
			this.#load(name);
		}
		await this.cluster.sleep(2_000);
	}

	/** Resolves when the node is ready. */
	async start(name = this.#nextName(), changes: Partial<NodeOptions> = {}): Promise<void> {
		const mesh = await this.#spawn(name, changes);
		this.#load(name);
		await this.until(`${name} is ready`, () => mesh.readiness.ready);
		this.#ready.add(name);
	}

	async stop(name: string): Promise<void> {
		this.#ready.delete(name);
		await runService(this.#running.get(name)!, { signal: AbortSignal.abort(), drainMs: 0 });
		this.#running.delete(name);
	}

	fail(how: 'kill' | 'vanish', name: string): void {
		this.cluster[how](name);
		this.#running.delete(name);
		this.#ready.delete(name);
		this.#failed.add(name);
	}

	/** Begins the actions at even intervals within `ms`, and waits for all. */
	async staggered(names: readonly string[], ms: number, act: (name: string) => Promise<void>): Promise<void> {
		await Promise.all(names.map((name, i) => this.cluster.sleep((i * ms) / names.length).then(() => act(name))));
	}

	/** Waits until every node has exactly the running members, all alive, and the same ring. */
	settle(): Promise<void> {
		const nodes = [...this.#running.values()];
		const hasRing = ({ name, ring }: Mesh): boolean =>
			ring.size === nodes.length && ring.has(name) && ring.fingerprint === nodes[0]!.ring.fingerprint;
		const isReady = ({ readiness }: Mesh): boolean => readiness.ready;
		return this.until('all views and rings agree', () =>
			[hasRing, isReady, hasNoSuspect].every((holds) => nodes.every(holds)),
		);
	}

	/** Polls, because `cluster.until` would evaluate the condition after each packet. */
	async until(what: string, condition: () => boolean): Promise<void> {
		const deadline = this.cluster.now + LIMIT_MS;
		while (!condition()) {
			if (this.cluster.now > deadline) throw new Error(`not true after ${LIMIT_MS} ms: ${what}`);
			await this.cluster.sleep(POLL_MS);
		}
	}

	#nextName(): string {
		return `pod-${this.#started++}`;
	}

	#load(name: string): void {
		if (this.#plan.isBusy && hasBusyName(name)) this.cluster.busy(name, { turnMs: TURN_MS });
	}

	async #spawn(name: string, changes: Partial<NodeOptions> = {}): Promise<Mesh> {
		const number = numberOf(name);
		const bindHost = `10.1.${Math.floor(number / 250)}.${1 + (number % 250)}`;
		const seeds = [...this.#ready].slice(0, SEEDS);
		const mesh = await this.cluster.start({ name, bindHost, seeds, ...this.#options, ...changes });
		this.#running.set(name, mesh);
		this.#failed.delete(name);
		mesh.on('dead', (member) => this.#noteDeath(name, member.name));
		this.#countArrivals(name);
		return mesh;
	}

	#noteDeath(viewer: string, name: string): void {
		if (!this.#failed.has(name) && !this.isCutOff(viewer, name)) this.falselyDead.add(name);
	}

	/** Observes the event loop, because the counters of a node miss the packets that it has not read. */
	#countArrivals(name: string): void {
		const { loop } = this.cluster.process(name);
		const run = loop.run.bind(loop);
		let [since, packets] = [0, 0];
		loop.run = (phase, callback, input) => {
			if (this.cluster.now >= since + 1_000) [since, packets] = [this.cluster.now, 0];
			if (input?.type === 'packet') this.peakPackets = Math.max(this.peakPackets, ++packets);
			run(phase, callback, input);
		};
	}
}

function numberOf(name: string): number {
	return Number(name.slice('pod-'.length));
}

function hasBusyName(name: string): boolean {
	return numberOf(name) % BUSY_ONE_IN === 0;
}

function hasNoSuspect(mesh: Mesh): boolean {
	const { machine } = internalsOf(mesh);
	return machine.members().every(({ state }) => state !== 'suspect');
}

function hasNothingToGossip(mesh: Mesh): boolean {
	return mesh.status.sizes.updates === 0;
}

/** Returns a function that undoes this. */
function gossipOnce(mesh: Mesh): () => void {
	const { config } = internalsOf(mesh).machine as Memberlist;
	const { retransmitMult } = config;
	Object.assign(config, { retransmitMult: 0 });
	return () => Object.assign(config, { retransmitMult });
}
