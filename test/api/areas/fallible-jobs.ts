// Continuous jobs that throw on one member or on all, end slowly, or exist on only some members.

import type { JobStatus } from '../../../src/status/index.ts';
import type { Area, Instance, NodeWorld } from '../world.ts';
import { Exclusion } from './exclusion.ts';
import { WORKER } from './exclusive-jobs.ts';

/** The error of each intended failure. */
export const OUTAGE = 'the database is down';

/** For each key, the share of the members that lack the job, and of those on which it throws. */
const JOBS: Readonly<Record<string, readonly [lacks: number, throws: number]>> = {
	backup: [0, 0],
	mail: [0, 0],
	index: [0, 0],
	report: [0.5, 0],
	cleanup: [0.5, 0],
	invoices: [0, 0.4],
	billing: [0.3, 0.5],
	export: [0, 1],
};
const KEYS = Object.keys(JOBS);
/** Finding the runner takes 7 s, a back-off 30 s, and a hand-over 20 s. Three failed attempts come on top. */
const SETTLE_MS = 60_000;
/** A back-off of 30 s and a hand-over, so that a whole loan is seen. One failed attempt comes on top. */
const WATCH_MS = 50_000;
const SAMPLE_MS = 1_000;

export interface Traits {
	readonly quorum: number | undefined;
	/** The longest time from an abort to the return of the run. */
	readonly endMs: number;
	/** How long an attempt takes to fail. */
	readonly failMs: number;
}

const isReleased = ({ id }: Instance): boolean => id.endsWith('(released)');

export class FallibleJobs implements Area {
	readonly exclusion: Exclusion;
	/** Rejects if an invariant breaks inside a run, where the node would take that for a failure of the job. */
	readonly broken: Promise<never>;
	readonly #world: NodeWorld;
	readonly #traits: Traits;
	/** The registered jobs, by `${id} ${key}`. */
	readonly #stops = new Map<string, () => void>();
	/** The jobs that throw, and a function that makes the current run of each notice, by `${id} ${key}`. */
	readonly #throwing = new Set<string>();
	readonly #wakes = new Map<string, () => void>();
	#onStart: ((key: string, instance: Instance) => void) | undefined;
	#reject!: (error: unknown) => void;

	constructor(world: NodeWorld, traits: Traits) {
		this.#world = world;
		this.#traits = traits;
		this.exclusion = new Exclusion(world, traits.quorum !== undefined);
		this.broken = new Promise((_, reject) => (this.#reject = reject));
		world.areas.push(this);
		for (const instance of world.running) this.started(instance);
	}

	started(instance: Instance): void {
		for (const [key, [lacks, throws]] of Object.entries(JOBS)) {
			if (this.#world.chance(throws)) this.#throwing.add(`${instance.id} ${key}`);
			if (!this.#world.chance(lacks)) this.#register(instance, key);
		}
	}

	registerAll(instance: Instance): void {
		for (const key of KEYS) if (!this.#has(instance, key)) this.#register(instance, key);
	}

	/** All jobs begin to throw on the process, or none does any longer. */
	setThrowing({ id }: Instance, throws: boolean): void {
		for (const key of KEYS) {
			this.#throwing[throws ? 'add' : 'delete'](`${id} ${key}`);
			if (throws) this.#wakes.get(`${id} ${key}`)?.();
		}
	}

	/** Waits for the jobs to settle, and then watches where they run. */
	async checkPlaces(): Promise<void> {
		const world = this.#world;
		const { failMs } = this.#traits;
		await world.cluster.sleep(SETTLE_MS + 3 * failMs);
		this.#onStart = (key, instance) => {
			const isAllowed = this.#candidates(key).slice(0, 2).includes(instance);
			world.check('failing-job-tries-two-members', isAllowed, `${key} starts on ${instance.id}`);
		};
		const lent = new Set<string>();
		for (let ms = 0; ms <= WATCH_MS + failMs; ms += SAMPLE_MS) {
			for (const key of KEYS) if (this.#checkPlace(key)) lent.add(key);
			await world.cluster.sleep(SAMPLE_MS);
		}
		for (const key of KEYS) {
			const [first, second] = this.#candidates(key);
			if (!first || !second || isReleased(first) || !this.#throws(first, key) || this.#throws(second, key)) continue;
			world.check('job-runs-where-it-can', lent.has(key), () => `no loan: ${this.#problem(key, second, 'retry')}`);
		}
	}

	/** Stops the jobs that work on the process, and checks each later start against that. */
	stopJobsOf(holder: Instance): void {
		const keys = KEYS.filter((key) => this.#has(holder, key) && this.#candidates(key)[0] === holder);
		this.#world.cluster.log(`${holder.id} stops ${keys}`);
		for (const key of keys) this.#stops.get(`${holder.id} ${key}`)!();
		this.#onStart = (key, instance) => {
			const mayStart = !keys.includes(key) || this.#candidates(key)[0] !== holder;
			this.#world.check('stopped-job-starts-nowhere-else', mayStart, `${key} starts on ${instance.id}`);
		};
	}

	/** Checks what must hold at all times once the job has settled. Returns whether it works on a borrower. */
	#checkPlace(key: string): boolean {
		const world = this.#world;
		const [first, second] = this.#candidates(key);
		const runs = this.exclusion.runsOf(key).map(({ instance }) => instance.id);
		world.check('job-runs-on-one-member', runs.length <= 1, `${key} runs on [${runs}]`);
		if (!first) return false;
		if (!this.#has(first, key)) {
			world.check('stopped-job-starts-nowhere-else', runs.length === 0, `${key} runs on [${runs}] past ${first.id}`);
			return false;
		}
		const throws = this.#throws(first, key);
		// An owner of the release reports a failure only between its attempts.
		for (const [{ id }, status] of throws && isReleased(first) ? [] : this.#statuses(key)) {
			const { failure, downSince } = status;
			const isTrue = throws ? failure?.member === first.name && downSince !== undefined : downSince === undefined;
			world.check('failing-job-is-down', isTrue, `${id} shows ${key} with ${JSON.stringify(status)}`);
		}
		if (throws) return second !== undefined && !this.#problem(key, second, 'retry');
		const problem = this.#problem(key, first, 'not-registered');
		world.check('job-runs-where-it-can', !problem, `${problem}`);
		return false;
	}

	/** Defined unless the job works on the runner, and every status says so. */
	#problem(key: string, runner: Instance, reason: string): string | undefined {
		const runs = this.exclusion.runsOf(key).filter(({ held }) => held());
		if (runs[0]?.instance !== runner) return `${key} runs on [${runs[0]?.instance.id ?? ''}], not on ${runner.id}`;
		const [owner] = this.#order(key);
		const ownerLacks = !this.#has(owner!, key);
		const standIn = { member: runner.name, reason: ownerLacks ? 'not-registered' : reason };
		const expected = JSON.stringify([owner!.name, runner === owner ? undefined : standIn]);
		for (const [{ id }, status] of this.#statuses(key)) {
			const shown = JSON.stringify([status.owner, status.standIn]);
			if (shown !== expected) return `${id} shows ${key} with ${shown}, not ${expected}`;
		}
		return undefined;
	}

	/** Those of the current version, because the release knows no stand-ins. */
	#statuses(key: string): [Instance, JobStatus][] {
		const members = this.#world.running.filter((each) => this.#has(each, key) && !isReleased(each));
		return members.map((each) => [each, each.mesh.status.jobs!.find((job) => job.key === key)!]);
	}

	#order(key: string): Instance[] {
		const { running } = this.#world;
		const names = running[0]!.mesh.group(WORKER).ring.owners(key, running.length);
		return names.map((name) => running.find((each) => each.name === name)!);
	}

	/** The members that can run the job, in ring order. A member of the release keeps its own keys, and runs no others. */
	#candidates(key: string): Instance[] {
		return this.#order(key).filter((each, i) => (isReleased(each) ? i === 0 : this.#has(each, key)));
	}

	#has({ id }: Instance, key: string): boolean {
		return this.#stops.has(`${id} ${key}`);
	}

	#throws({ id }: Instance, key: string): boolean {
		return this.#throwing.has(`${id} ${key}`);
	}

	#register(instance: Instance, key: string): void {
		const run = async (signal: AbortSignal, held = (): boolean => !signal.aborted): Promise<void> => {
			await this.#run(key, instance, signal, held).catch(this.#reject);
			if (!signal.aborted) throw new Error(OUTAGE);
		};
		// The release does not retry by default.
		const options = { quorum: this.#traits.quorum, ...(isReleased(instance) && { retry: true }) };
		this.#stops.set(`${instance.id} ${key}`, instance.mesh.group(WORKER).own(key, run, options));
	}

	/** Resolves after the abort, or earlier if the run fails. */
	async #run(key: string, instance: Instance, signal: AbortSignal, held: () => boolean): Promise<void> {
		const world = this.#world;
		const { id, process } = instance;
		const { endMs, failMs } = this.#traits;
		world.cluster.log(`${id} starts ${key}`);
		this.#onStart?.(key, instance);
		await this.exclusion.run(key, instance, held, async () => {
			await new Promise<void>((resolve) => {
				signal.addEventListener('abort', () => resolve());
				if (this.#throws(instance, key)) void process.sleep(failMs).then(resolve);
				else this.#wakes.set(`${id} ${key}`, resolve);
			});
			if (signal.aborted) await process.sleep(world.pick([0, 0, world.below(100), world.below(endMs), endMs]));
		});
	}
}
