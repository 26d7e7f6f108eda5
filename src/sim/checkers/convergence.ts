// Checks convergence: after the faults end, all views, digests and rings are correct and local health is back to 0.

import { isLive, type MeshEvent } from '../../swim/index.ts';
import type { SimHost } from '../host.ts';
import { line, type Trial } from './checker.ts';
import { Rings } from './rings.ts';

const EVIDENCE_MAX = 12;

export class Convergence {
	readonly #trial: Trial;
	readonly #rings = new Rings();

	constructor(trial: Trial) {
		this.#trial = trial;
	}

	event(host: SimHost, event: MeshEvent): void {
		this.#rings.follow(host, event);
	}

	/** Whether every view contains exactly the running hosts, alive and up to date. Compares digests first, for speed. */
	isReached(): boolean {
		const { cluster } = this.#trial;
		let first: SimHost | undefined;
		for (const host of cluster.hosts.values()) {
			first ??= host;
			const { digest, sizes } = host.machine;
			if (digest.a !== first.machine.digest.a || digest.b !== first.machine.digest.b) return false;
			if (this.#hasPoorHealth(host) || sizes.members < cluster.hosts.size) return false;
		}
		return this.differences(1).length === 0;
	}

	/** Describes the remaining differences between the views and the actual state. */
	differences(max: number = EVIDENCE_MAX): string[] {
		const { cluster, lives } = this.#trial;
		const found: string[] = [];
		const names = lives.runningNames;
		const fingerprints = new Set<string | undefined>();
		for (const host of cluster.hosts.values()) {
			if (lives.life(host).leavingAt !== undefined) {
				found.push(`${host.name} is still leaving`);
				continue;
			}
			fingerprints.add(this.#rings.of(host)?.fingerprint);
			found.push(...this.#differencesOf(host, names));
			if (found.length >= max) return found.slice(0, max);
		}
		if (found.length === 0 && fingerprints.size > 1) found.push('equal views have different rings');
		return found;
	}

	evidence(): string[] {
		return this.differences().map((text) => line(this.#trial.cluster.now, '', text));
	}

	/** Only an answered probe lowers the score, so a lone survivor keeps its own. */
	#hasPoorHealth({ machine }: SimHost): boolean {
		return machine.health !== 0 && this.#trial.cluster.hosts.size > 1;
	}

	#differencesOf(host: SimHost, names: readonly string[]): string[] {
		const { cluster } = this.#trial;
		const found: string[] = [];
		const { health } = host.machine;
		if (this.#hasPoorHealth(host)) found.push(`${host.name} has the local health score ${health} instead of 0`);
		const live = new Map(host.machine.members().map((member) => [member.name, member]));
		for (const name of names) {
			const held = live.get(name);
			live.delete(name);
			const own = cluster.hosts.get(name)!.machine.self;
			if (!held) found.push(`${host.name} does not list ${name}, but ${name} is running`);
			else if (held.state !== 'alive')
				found.push(
					`${host.name} lists ${name} as ${held.state} at incarnation ${held.incarnation}, but ${name} is running at incarnation ${own.incarnation}`,
				);
			else if (held.incarnation !== own.incarnation || JSON.stringify(held.tags) !== JSON.stringify(own.tags)) {
				found.push(
					`${host.name} lists ${name} at incarnation ${held.incarnation} with the tags ${JSON.stringify(held.tags)}, but ${name} is at incarnation ${own.incarnation} with ${JSON.stringify(own.tags)}`,
				);
			} else if (held.address.host !== own.address.host)
				found.push(`${host.name} lists ${name} at ${held.address.host}, but ${name} is at ${own.address.host}`);
		}
		for (const member of live.values()) {
			if (isLive(member))
				found.push(`${host.name} lists ${member.name} as ${member.state}, but ${member.name} is not running`);
		}
		return found;
	}
}
