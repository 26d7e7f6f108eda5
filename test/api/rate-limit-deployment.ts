// The deployment of the search for rate limits: processes that may be busy, and may share their hosts.

import { formatAddress } from '../../src/base/index.ts';
import { createCounters } from '../../src/rate-limit/index.ts';
import type { NodeWorld } from './world.ts';

export interface Layout {
	readonly processes: number;
	/** Without it, each process has its own host. */
	readonly hosts?: number;
	/** The longest turns of an event loop; 0 for idle processes. */
	readonly turnMs: number;
}

/** A rollout replaces only this many, to keep the run short. */
const ROLLED_MAX = 3;

/** The processes to which a load balancer sends clients. */
export class Deployment {
	readonly world: NodeWorld;
	readonly layout: Layout;
	readonly serving = new Set<string>();
	readonly #sharedIps: string[];
	#starts = 0;
	#hosts = 0;

	constructor(world: NodeWorld, layout: Layout) {
		this.world = world;
		this.layout = layout;
		this.#sharedIps = Array.from({ length: layout.hosts ?? 0 }, () => this.#newIp());
	}

	get names(): string[] {
		return [...this.serving];
	}

	ipOf(name: string): string {
		return this.world.cluster.node(name).address.host;
	}

	/** Half of the processes open their counters only when the node is ready. No two clocks agree. */
	async start(name = `p${this.#starts}`): Promise<void> {
		const { world, layout } = this;
		const port = 7_000 + this.#starts++;
		const ip = this.#sharedIps[port % this.#sharedIps.length] ?? this.#newIp();
		// As with a headless Service, which lists the pods that are ready.
		const seeds = this.names.map((each) => formatAddress(world.cluster.node(each).address));
		const mesh = await world.cluster.start({
			name,
			ip,
			port,
			seeds,
			clockOffsetMs: world.below(3_600_000),
			weight: world.below(3),
		});
		if (world.chance(0.5)) await mesh.ready();
		createCounters(mesh, 'login');
		await mesh.ready();
		if (layout.turnMs > 0) world.cluster.busy(name, { turnMs: layout.turnMs / world.pick([1, 1, 2]) });
		this.serving.add(name);
	}

	async stop(name: string): Promise<void> {
		this.serving.delete(name);
		// Waits as a server does that finishes its requests before it leaves.
		await this.world.cluster.sleep(100 + 4 * this.layout.turnMs);
		await this.world.cluster.node(name).leave();
	}

	/** Ends all processes of its host. Later ones start on a new host. */
	loseHostOf(name: string): void {
		const ip = this.ipOf(name);
		for (const each of this.names.filter((other) => this.ipOf(other) === ip)) {
			this.serving.delete(each);
			this.world.cluster.vanish(each);
		}
		if (this.#sharedIps.includes(ip)) this.#sharedIps[this.#sharedIps.indexOf(ip)] = this.#newIp();
	}

	/** Performs the step for one present process after the other. */
	async roll(step: (name: string) => Promise<void>): Promise<void> {
		for (const name of this.names.slice(0, ROLLED_MAX)) {
			await step(name);
			await this.world.cluster.sleep(200 + this.world.below(1_800));
		}
	}

	async scaleTo(count: number): Promise<void> {
		const added = Array.from({ length: Math.max(0, count - this.serving.size) }, () => this.start());
		await Promise.all([...added, ...this.names.slice(count).map((name) => this.stop(name))]);
	}

	/** Waits until the processes agree on the holders, and have had the time to copy their keys. */
	async settle(): Promise<void> {
		const { world, layout } = this;
		const holdersOf = (name: string): string => `${world.cluster.node(name).status.rateLimits![0]!.holders}`;
		await world.eventually('two-holders-per-key', 90_000, () => {
			const name = this.names.find((each) => holdersOf(each) !== `${this.names.sort()}`);
			return name && `${name} has the holders ${holdersOf(name)}`;
		});
		await world.cluster.sleep(200 + 8 * layout.turnMs);
	}

	#newIp(): string {
		return `10.0.1.${++this.#hosts}`;
	}
}
