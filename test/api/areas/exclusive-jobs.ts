// Jobs that must not overlap: every start is compared with the runs of all other processes.

import type { Area, Instance, NodeWorld } from '../world.ts';

export const WORKER = { role: 'worker' } as const;

const KEYS = ['backup', 'invoices', 'mail', 'report', 'index', 'cleanup'];
/** The longest time from abort to return that each guarantee allows. */
const QUORUM_END_MS = 2_000;
const PLANNED_END_MS = 2_500;

interface Run {
	readonly key: string;
	readonly instance: Instance;
	readonly held: () => boolean;
	wasSuspended: boolean;
}

export class ExclusiveJobs implements Area {
	readonly #world: NodeWorld;
	readonly #quorum: number | undefined;
	readonly #runs = new Set<Run>();
	readonly #stops = new Map<Instance, (() => void)[]>();

	constructor(world: NodeWorld, quorum: number | undefined) {
		this.#world = world;
		this.#quorum = quorum;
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
				(signal: AbortSignal, held: () => boolean = () => !signal.aborted) =>
					this.#run({ key, instance, held, wasSuspended: false }, signal),
				{ quorum: this.#quorum },
			);
		this.#stops.set(instance, KEYS.map(own));
	}

	/** A run that still holds its lease afterwards is covered by the guarantee again. */
	async pause(instance: Instance, ms: number): Promise<void> {
		const runs = [...this.#runs].filter((run) => run.instance === instance);
		for (const run of runs) run.wasSuspended = true;
		instance.process.loop.pause();
		await this.#world.cluster.sleep(ms);
		instance.process.loop.resume();
		for (const run of runs) run.wasSuspended = !run.held();
	}

	settle(withinMs: number): Promise<void> {
		return this.#world.eventually('job-runs-on-one-member', withinMs, () => {
			const key = KEYS.find((each) => this.#runsOf(each).filter(({ held }) => held()).length !== 1);
			return key && `${key} runs on [${this.#runsOf(key).map(({ instance }) => instance.id)}]`;
		});
	}

	#runsOf(key: string): Run[] {
		return [...this.#runs].filter((run) => run.key === key && !run.instance.process.loop.isKilled);
	}

	async #run(run: Run, signal: AbortSignal): Promise<void> {
		const world = this.#world;
		const { key, instance } = run;
		world.cluster.log(`${instance.id} starts ${key}`);
		for (const other of this.#runsOf(key)) {
			const detail = `${key} starts on ${instance.id} beside its run on ${other.instance.id}`;
			world.check('planned-changes-never-overlap', this.#quorum !== undefined, detail);
			world.check('quorum-job-starts-alone', other.wasSuspended, detail);
			world.check('held-on-one-member', !other.held(), detail);
		}
		this.#runs.add(run);
		await new Promise((resolve) => signal.addEventListener('abort', resolve));
		await instance.process.sleep(world.pick([0, this.#quorum ? QUORUM_END_MS : PLANNED_END_MS]));
		this.#runs.delete(run);
		world.cluster.log(`${instance.id} ends ${key}`);
	}
}
