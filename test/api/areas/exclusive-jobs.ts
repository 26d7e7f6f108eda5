// Continuous jobs that must not overlap.

import type { Area, Instance, NodeWorld } from '../world.ts';
import { Exclusion, QUORUM_END_MS } from './exclusion.ts';

export const WORKER = { role: 'worker' } as const;

const KEYS = ['backup', 'invoices', 'mail', 'report', 'index', 'cleanup'];
/** The longest time from abort to return that the guarantee for planned changes allows for a `leave` without a drain. */
export const PLANNED_END_MS = 2_500;

export class ExclusiveJobs implements Area {
	readonly faults = { register: async (target: Instance): Promise<void> => this.register(target) };
	readonly #world: NodeWorld;
	readonly #quorum: number | undefined;
	readonly #exclusion: Exclusion;
	readonly #stops = new Map<Instance, (() => void)[]>();

	constructor(world: NodeWorld, quorum: number | undefined) {
		this.#world = world;
		this.#quorum = quorum;
		this.#exclusion = new Exclusion(world, quorum !== undefined);
		world.areas.push(this);
		for (const instance of world.running) this.register(instance);
	}

	started(instance: Instance): void {
		this.register(instance);
	}

	/** Replaces the jobs that the process has registered before. */
	register(instance: Instance): void {
		for (const stop of this.#stops.get(instance) ?? []) stop();
		const group = instance.mesh.group(WORKER);
		const own = (key: string): (() => void) =>
			group.own(
				key,
				(signal: AbortSignal, held: () => boolean = () => !signal.aborted) => this.#run(key, instance, signal, held),
				{ quorum: this.#quorum },
			);
		this.#stops.set(instance, KEYS.map(own));
	}

	settle(withinMs: number): Promise<void> {
		const exclusion = this.#exclusion;
		return this.#world.eventually('job-runs-on-one-member', withinMs, () => {
			const key = KEYS.find((each) => exclusion.runsOf(each).filter(({ held }) => held()).length !== 1);
			return key && `${key} runs on [${exclusion.runsOf(key).map(({ instance }) => instance.id)}]`;
		});
	}

	#run(key: string, instance: Instance, signal: AbortSignal, held: () => boolean): Promise<void> {
		const world = this.#world;
		world.cluster.log(`${instance.id} starts ${key}`);
		return this.#exclusion.run(key, instance, held, async () => {
			await new Promise((resolve) => signal.addEventListener('abort', resolve));
			await instance.process.sleep(world.pick([0, this.#quorum ? QUORUM_END_MS : PLANNED_END_MS]));
		});
	}
}
