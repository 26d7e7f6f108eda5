// The ground truth of a run: which process had which name at which time.

import { formatAddress } from '../../base/index.ts';
import type { SimHost } from '../host.ts';
import type { Observer } from '../observer.ts';
import type { SimTime } from '../time-queue.ts';

/** One process, from start to exit. */
export interface ProcessInstance {
	readonly host: SimHost;
	readonly startedAt: SimTime;
	stoppedAt: SimTime | undefined;
	leavingAt: SimTime | undefined;
}

export class ProcessHistory {
	readonly #byName = new Map<string, ProcessInstance[]>();
	/** Attach it before the first host starts. */
	readonly observer: Observer;

	constructor(now: () => SimTime) {
		this.observer = {
			started: (host) => {
				const life: ProcessInstance = { host, startedAt: now(), stoppedAt: undefined, leavingAt: undefined };
				this.#byName.set(host.name, [...this.of(host.name), life]);
			},
			stopped: (host) => {
				this.life(host).stoppedAt = now();
			},
			event: (host, event) => {
				if (event.type === 'leaving') this.life(host).leavingAt = now();
			},
		};
	}

	/** Returns all process instances with this name, oldest first. */
	of(name: string): readonly ProcessInstance[] {
		return this.#byName.get(name) ?? [];
	}

	life(host: SimHost): ProcessInstance {
		return this.of(host.name).find((life) => life.host === host)!;
	}

	/** Returns the instance with this name that is running and not leaving. */
	running(name: string): ProcessInstance | undefined {
		const life = this.of(name).at(-1);
		return life && life.stoppedAt === undefined && life.leavingAt === undefined ? life : undefined;
	}

	/** Returns the highest incarnation that any process with this name has reached. */
	highestIncarnation(name: string): number {
		return Math.max(0, ...this.of(name).map(({ host }) => host.machine.self.incarnation));
	}

	/** Whether an update at this incarnation must refer to the running process and not to an earlier one. */
	isAboutRunning(name: string, incarnation: number): boolean {
		const running = this.running(name);
		if (!running) return false;
		const earlier = this.of(name).slice(0, -1);
		return earlier.every(({ host }) => host.machine.self.incarnation < incarnation);
	}

	/** The sorted names of all processes that are running and not leaving. */
	get runningNames(): string[] {
		const names: string[] = [];
		for (const name of this.#byName.keys()) if (this.running(name)) names.push(name);
		return names.sort();
	}

	/** The number of addresses that were once used and now have no running process. */
	get deserted(): number {
		const hosts = [...this.#byName.values()].flat().map(({ host }) => host);
		const countAddresses = (some: readonly SimHost[]): number =>
			new Set(some.map(({ address }) => formatAddress(address))).size;
		return countAddresses(hosts) - countAddresses(hosts.filter(({ up }) => up));
	}
}
