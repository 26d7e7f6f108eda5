// Checks whether all hosts of a simulated cluster have the correct view and the same digest and ring.

import { createRingFollower, type RingFollower, weightOf } from '../../src/ring/index.ts';
import type { Cluster, Observer, SimHost } from '../../src/sim/index.ts';
import { isLive } from '../../src/swim/index.ts';

/** Attach `observer` before the first host starts, because each ring is built from all events of its host. */
export class Agreement {
	readonly #cluster: Cluster;
	readonly #rings = new Map<SimHost, RingFollower>();
	/** Hosts that are leaving, and are therefore excluded from the comparison. */
	readonly leaving = new Set<SimHost>();

	constructor(cluster: Cluster) {
		this.#cluster = cluster;
	}

	get observer(): Observer {
		return {
			started: (host) => this.#rings.set(host, createRingFollower()),
			stopped: (host) => this.#rings.delete(host),
			event: (host, event) => this.#rings.get(host)?.follow(event),
		};
	}

	/** Initializes the rings of hosts from `addAcquainted`, whose initial members produce no events. */
	beginAcquainted(hosts: readonly SimHost[]): void {
		for (const host of hosts) {
			for (const member of host.machine.members()) this.#rings.get(host)?.ring.add(member.name, weightOf(member));
		}
	}

	get running(): SimHost[] {
		return [...this.#cluster.hosts.values()].filter((host) => !this.leaving.has(host));
	}

	/** Whether every view contains exactly the running hosts, alive and up to date, and all digests and rings match. */
	isReached(): boolean {
		const { running } = this;
		const [first] = running;
		if (!first || !running.every((host) => sameDigest(host, first))) return false;
		const fingerprint = this.#rings.get(first)?.ring.fingerprint;
		const truth = truthOf(running);
		return running.every(
			(host) => this.#rings.get(host)?.ring.fingerprint === fingerprint && viewOf(host).join('\n') === truth,
		);
	}

	/** Describes the first few differences between the views and the actual state. */
	differences(most = 5): string[] {
		const { running } = this;
		const truth = new Set(truthOf(running).split('\n'));
		const found = running.flatMap((host) => {
			const view = viewOf(host);
			const wrong = view.filter((line) => !truth.has(line)).map((line) => `${host.name} holds ${line}`);
			const missing = [...truth].filter((line) => !view.includes(line)).map((line) => `${host.name} lacks ${line}`);
			return [...wrong, ...missing];
		});
		return found.slice(0, most);
	}
}

function sameDigest(one: SimHost, other: SimHost): boolean {
	const [a, b] = [one.machine.digest, other.machine.digest];
	return a.a === b.a && a.b === b.b;
}

/** Serializes the host's alive and suspect members, sorted by name. */
function viewOf(host: SimHost): string[] {
	const live = host.machine.members().filter(isLive);
	return live.map((member) => JSON.stringify(described(member)));
}

function truthOf(hosts: readonly SimHost[]): string {
	const selves = hosts.map(({ machine }) => machine.self);
	selves.sort((a, b) => (a.name < b.name ? -1 : 1));
	return selves.map((self) => JSON.stringify(described(self))).join('\n');
}

function described({ name, state, incarnation, address, tags }: SimHost['machine']['self']): unknown[] {
	return [name, state, incarnation, address, tags];
}
