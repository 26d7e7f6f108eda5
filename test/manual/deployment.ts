// A simulated service whose instances are replaced release by release, and which records the runs of its jobs.

import type { Mesh } from '../../src/mesh/index.ts';
import { type NodeOptions, runCluster, type TestCluster } from '../../src/testing/index.ts';

export const PERIOD_MS = 5_000;
/** The wall clock at the start of a simulation. */
const EPOCH = Date.UTC(2026, 0);

export interface Release {
	/** Gets the names of the running instances. */
	readonly options?: (running: readonly string[]) => Partial<NodeOptions>;
	readonly jobs?: (mesh: Mesh) => unknown;
}

export class Deployment {
	readonly cluster: TestCluster;
	/** The due time of each run, in milliseconds since the start of the simulation. */
	readonly dueTimes: number[] = [];
	/** The runs of `consume` that are in progress, and the most that there have been. */
	readonly consumers = { now: 0, most: 0 };
	#started = 0;

	constructor(cluster: TestCluster) {
		this.cluster = cluster;
	}

	readonly report = (dueAt: Date): void => void this.dueTimes.push(dueAt.getTime() - EPOCH);

	readonly consume = async (signal: AbortSignal): Promise<void> => {
		this.consumers.most = Math.max(this.consumers.most, ++this.consumers.now);
		await new Promise((resolve) => signal.addEventListener('abort', resolve));
		this.consumers.now--;
	};

	get names(): string[] {
		return this.cluster.nodes.map(({ name }) => name);
	}

	/** The due times that have started more than once. */
	get repeated(): number[] {
		return this.dueTimes.filter((dueAt, at) => this.dueTimes.indexOf(dueAt) < at);
	}

	/** The due times after the first run that have not started, apart from the latest, which still can. */
	get skipped(): number[] {
		const first = this.dueTimes[0]!;
		const all = Array.from({ length: (this.cluster.now - first) / PERIOD_MS }, (_, i) => first + i * PERIOD_MS);
		return all.filter((dueAt) => !this.dueTimes.includes(dueAt));
	}

	dateIn(ms: number): Date {
		return new Date(EPOCH + this.cluster.now + ms);
	}

	sleepUntil(date: Date): Promise<void> {
		return this.cluster.sleep(date.getTime() - EPOCH - this.cluster.now);
	}

	newName(): string {
		return `shop-${this.#started++}`;
	}

	/** Adds instances, and lets them run for a while after they are ready. */
	async start({ options, jobs }: Release, count = 1): Promise<void> {
		const added: Mesh[] = [];
		while (added.length < count)
			added.push(await this.cluster.start({ ...options?.(this.names), name: this.newName() }, jobs));
		await Promise.all(added.map((mesh) => mesh.ready()));
		await this.cluster.sleep(PERIOD_MS + 1_300);
	}

	async stop(...names: string[]): Promise<void> {
		const nodes = names.map((name) => this.cluster.node(name));
		await Promise.all(nodes.map((mesh) => mesh.drain().then(() => mesh.leave())));
	}

	/** Starts each new instance before it stops an old one. */
	async roll(...releases: Release[]): Promise<void> {
		for (const release of releases) {
			for (const name of this.names) {
				await this.start(release);
				await this.stop(name);
			}
		}
	}

	/** Stops each old instance first, as a quorum needs it. */
	async replace(...releases: Release[]): Promise<void> {
		for (const release of releases) {
			for (const name of this.names) {
				await this.stop(name);
				await this.start(release);
			}
		}
	}
}

export function withDeployment(test: (service: Deployment) => Promise<void>): Promise<void> {
	return runCluster({ onWarning: () => undefined }, (cluster) => test(new Deployment(cluster)));
}
