// The state of a running script: a simulated cluster, its hosts by label, and the transcript.

import { type Address, sameAddress } from '../../../src/base/index.ts';
import { Cluster, type HostOptions } from '../../../src/sim/cluster.ts';
import type { SimHost } from '../../../src/sim/host.ts';
import { CALM } from '../../../src/sim/network.ts';
import { isLive, type Member } from '../../../src/swim/index.ts';
import { RelativeNaming } from './naming.ts';
import { Transcript } from './transcript.ts';
import { ScriptError } from './words.ts';

/** A fixed delay, so that packets arrive in the order in which they were sent. */
const DELAY_MS = 1;

export class Scene {
	readonly cluster: Cluster;
	readonly naming: RelativeNaming = new RelativeNaming();
	readonly transcript: Transcript;
	/** Each host's options, reused when it restarts. */
	readonly #options = new Map<string, HostOptions>();
	readonly #hosts = new Map<string, SimHost>();
	readonly #repairs: (() => void)[] = [];

	constructor(seed: number) {
		this.cluster = new Cluster({ seed, weather: { ...CALM, delayMs: DELAY_MS, jitterMs: 0 } });
		this.transcript = new Transcript(this.naming, () => this.cluster.now);
		this.cluster.observe(this.transcript);
		this.cluster.observe({
			started: (host) => this.#hosts.set(this.placeOf(host), host),
			// Like an agent, a host exits after leaving.
			settled: (host, _id, result) => {
				if (result.type === 'leave') this.cluster.time.after(0, () => this.cluster.kill(host));
			},
		});
	}

	/** The running hosts, in order of first start. */
	get running(): SimHost[] {
		return [...this.#hosts.values()].filter((host) => host.up);
	}

	placeOf(host: SimHost): string {
		return this.naming.place(host.address);
	}

	/** Returns the latest host with this label, whether or not it is running. */
	anyHost(place: string): SimHost {
		const host = this.#hosts.get(place);
		if (!host) throw new ScriptError(`there is no node ${place}`);
		return host;
	}

	host(place: string): SimHost {
		const host = this.anyHost(place);
		if (!host.up) throw new ScriptError(`${place} does not run`);
		return host;
	}

	/** Resolves labels to hosts. `*` and `all` mean all running hosts. */
	hostsOf(places: readonly string[]): SimHost[] {
		return places.flatMap((place) => (place === '*' || place === 'all' ? this.running : [this.host(place)]));
	}

	/** Returns the last address of the node with this name. */
	formerAddress(name: string): Address | undefined {
		return [...this.#hosts.values()].findLast((host) => host.name === name)?.address;
	}

	start(name: string, options: HostOptions): SimHost {
		const all = { ...this.#options.get(name), ...options };
		const taken = all.address && this.cluster.hostAt(all.address);
		if (taken) throw new ScriptError(`${this.placeOf(taken)} runs there already`);
		this.#options.set(name, all);
		return this.cluster.add(name, all);
	}

	/** Registers a function that `heal` calls to end a fault. */
	break(repair: () => void): void {
		this.#repairs.push(repair);
	}

	heal(): void {
		for (const repair of this.#repairs.splice(0)) repair();
	}

	/** Whether all running hosts have the same view and consider each other alive. */
	get agreed(): boolean {
		const hosts = this.running;
		const first = hosts[0] && viewText(hosts[0]);
		return hosts.every((host) => {
			const members = host.machine.members();
			const isAlive = (other: SimHost): boolean =>
				members.some(
					({ name, state, address }) => name === other.name && state === 'alive' && sameAddress(address, other.address),
				);
			return hosts.every(isAlive) && viewText(host) === first;
		});
	}
}

function viewText({ machine }: SimHost): string {
	return machine.members().filter(isLive).map(stateText).join(' ');
}

function stateText({ name, incarnation, state }: Member): string {
	return `${name}+${incarnation} ${state}`;
}
