// One job with a quorum of all members, which traffic alone must not disturb.

import { type Area, type Instance, isRunning, type NodeWorld } from '../world.ts';

/** Longer than a lease, so that a renewal that was lost at the end of the traffic shows. */
const AFTERMATH_MS = 3_000;

export class QuorumJob implements Area {
	readonly #world: NodeWorld;
	readonly #quorum: number;
	readonly #runners = new Set<Instance>();
	#onDisturbance: ((what: string) => void) | undefined;

	constructor(world: NodeWorld, size: number) {
		this.#world = world;
		this.#quorum = Math.floor(size / 2) + 1;
	}

	get runner(): Instance | undefined {
		return [...this.#runners].find(isRunning);
	}

	started(instance: Instance): void {
		const { id, mesh } = instance;
		mesh.on('suspect', ({ name }) => this.#onDisturbance?.(`${id} suspects ${name}`));
		const run = async (signal: AbortSignal): Promise<void> => {
			this.#runners.add(instance);
			await new Promise((resolve) => signal.addEventListener('abort', resolve));
			this.#runners.delete(instance);
			this.#onDisturbance?.(`the job on ${id} was aborted`);
		};
		mesh.own('ledger', run, { quorum: this.#quorum });
	}

	recovered(): Promise<void> {
		return this.#world.eventually('job-runs-on-one-member', 30_000, () => {
			const runners = [...this.#runners].filter(isRunning);
			return runners.length !== 1 && `the job with a quorum runs on [${runners.map(({ id }) => id)}]`;
		});
	}

	/** Runs traffic on a healthy cluster. */
	async guard(traffic: () => Promise<void>): Promise<void> {
		const world = this.#world;
		let first: string | undefined;
		this.#onDisturbance = (what) => {
			world.cluster.log(what);
			first ??= what;
		};
		await traffic();
		await world.cluster.sleep(AFTERMATH_MS);
		this.#onDisturbance = undefined;
		world.check('traffic-keeps-jobs', first === undefined, `${first}`);
	}
}
