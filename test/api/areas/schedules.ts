// Schedules that every process registers, and the record of their runs.

import type { ScheduledRun } from '../../../src/mesh/index.ts';
import type { Area, Instance, NodeWorld } from '../world.ts';
import { Exclusion, QUORUM_END_MS } from './exclusion.ts';

/** Longer than a run may be late, so that no due time of a healthy cluster is merged into the next. */
export const PERIOD_MS = 12_000;

const KEYS = ['backup', 'invoices', 'mail', 'report'];
/** The due times of all keys together are this far apart. */
const SPACING_MS = PERIOD_MS / KEYS.length;
/** The wall clock of a simulated host at the start. */
export const EPOCH_MS: number = Date.UTC(2026, 0, 1);
const LATE_MS_MAX = 10_000;

type DueRun = ScheduledRun & { readonly held?: () => boolean };

export class Schedules implements Area {
	/** Called when a due time starts a second time. */
	onRepeat: ((detail: string) => void) | undefined;
	/** While this is set, some runs with a quorum outlast the next due time unless they are aborted. */
	hasLongRuns = false;
	readonly #world: NodeWorld;
	readonly #exclusion: Exclusion | undefined;
	readonly #quorum: number | undefined;
	/** When each due time of a key has started. Both count from the start of the cluster. */
	readonly #starts = KEYS.map(() => new Map<number, number>());

	constructor(world: NodeWorld, quorum: number | undefined) {
		this.#world = world;
		this.#quorum = quorum;
		this.#exclusion = quorum ? new Exclusion(world, true) : undefined;
		world.areas.push(this);
	}

	started(instance: Instance): void {
		const { id, mesh } = instance;
		const world = this.#world;
		for (const [index, key] of KEYS.entries()) {
			const run = ({ dueAt, signal, held }: DueRun): Promise<void> => {
				const due = +dueAt - EPOCH_MS;
				const starts = this.#starts[index]!;
				world.cluster.log(`${id} starts ${key} for ${due}`);
				if (starts.has(due)) this.onRepeat?.(`${key} for ${due} starts again on ${id}`);
				starts.set(due, world.cluster.now);
				const work = (): Promise<void> => this.#work(instance, signal);
				return this.#exclusion?.run(key, instance, held!, work) ?? work();
			};
			const when = (after: Date): Date => new Date(EPOCH_MS + dueAfter(index, +after - EPOCH_MS));
			mesh.schedule(key, when, run, { quorum: this.#quorum });
		}
	}

	/** Waits until shortly before or after the next due time by the clock of the instance, where faults hurt most. */
	nearDueTime({ process: { clock } }: Instance, offsetMs: number = this.#offsetMs()): Promise<void> {
		const untilMs = SPACING_MS - (clock.wallMs(clock.now()) % SPACING_MS);
		return this.#world.cluster.sleep(Math.max(0, untilMs + offsetMs));
	}

	/** Waits until a key is due by the clock of its owner, and resolves to that owner. */
	async nextOwner(): Promise<Instance> {
		const world = this.#world;
		const index = Math.ceil((world.cluster.now + 2_000) / SPACING_MS) % KEYS.length;
		const owner = world.latest(world.running[0]!.mesh.ring.owner(KEYS[index]!)!);
		const { clock } = owner.process;
		const now = clock.wallMs(clock.now()) - EPOCH_MS;
		await world.cluster.sleep(dueAfter(index, now) - now);
		return owner;
	}

	async #work({ process }: Instance, signal: AbortSignal): Promise<void> {
		const world = this.#world;
		if (this.hasLongRuns && this.#quorum && world.chance(0.7))
			await process.sleep(PERIOD_MS + 1_000, { signal }).catch(() => undefined);
		await process.sleep(world.pick([0, 0, 500, QUORUM_END_MS]));
	}

	#offsetMs(): number {
		return this.#world.pick([-1_000, -100, 0, 0, 0]) + this.#world.below(300);
	}

	/** Checks every due time from `from` until now. */
	async checkAll(invariant: string, from: number): Promise<void> {
		const world = this.#world;
		const until = world.cluster.now;
		await world.eventually(invariant, LATE_MS_MAX, () => {
			for (const [index, starts] of this.#starts.entries()) {
				for (let due = dueAfter(index, from); due <= until; due += PERIOD_MS) {
					const lateMs = (starts.get(due) ?? Number.POSITIVE_INFINITY) - due;
					if (lateMs > LATE_MS_MAX) return `${KEYS[index]} for ${due} is ${lateMs} ms late`;
				}
			}
			return undefined;
		});
	}
}

function dueAfter(index: number, after: number): number {
	const phase = index * SPACING_MS;
	return (Math.floor((after - phase) / PERIOD_MS) + 1) * PERIOD_MS + phase;
}
