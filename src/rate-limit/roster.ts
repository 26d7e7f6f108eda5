// Lists the members that have opened the counters in a registry, because only those members hold keys.
// This is rule 1 of docs/internals/registries.md.

import type { Registry } from '../mesh/index.ts';
import type { Instant } from '../swim/index.ts';
import { awaitBarrier } from './barrier.ts';
import { Gate } from './gate.ts';
import type { Holder } from './holder.ts';
import type { Host } from './host.ts';
import type { Role } from './placement.ts';
import { checkTopic } from './protocol.ts';
import { WAIT_MS_MAX } from './recent-delay.ts';

/** The first checks wait this long for the list of holders, and are then counted here. */
const OPENING_MS = 1_000;
/**
 * A new member assumes that it has all its keys when no slot has arrived during this time and the following barrier.
 */
const QUIET_MS = 500;
/** The timeout of a barrier, as a share of the wait for a reply. That is twice the recent delay. */
const BARRIER_PER_WAIT = 1 / 4;

/** Lists this process in the registry until it leaves, and passes all changes on to the holder. */
export class Roster {
	readonly gate: Gate = new Gate();
	readonly #name: string;
	readonly #host: Host;
	readonly #holder: Holder;
	readonly #registry: Registry;

	constructor(host: Host, name: string, holder: Holder) {
		this.#name = name;
		this.#host = host;
		this.#holder = holder;
		this.#registry = host.mesh.registry(checkTopic(name));
		this.#registry.on('change', ({ key, added, removed }) => {
			if (key !== 'holds' && key !== 'counts') return;
			for (const { member } of removed) holder.setRole(key, member, false);
			for (const { member } of added) holder.setRole(key, member, true);
		});
		host.mesh.on('update', (member, previous) => {
			if (member.address.host !== previous.address.host) holder.readAddresses();
		});
		void this.#join();
	}

	get holders(): string[] {
		return this.#registry.members('holds');
	}

	/**
	 * Holds the checks back during a barrier. Its timeout is a fraction of `waitMs`, so that a member that does not
	 * reply cannot make the callers of those checks give up.
	 */
	catchUp(waitMs: number): void {
		this.gate.closeUntil(awaitBarrier(this.#host, this.#name, this.holders, BARRIER_PER_WAIT * waitMs));
	}

	async #join(): Promise<void> {
		const { scope, delay } = this.#host;
		this.#take('holds');
		// `ready` rejects if the node has stopped or is displaced.
		const listed = this.#registry.ready().catch(() => undefined);
		this.gate.closeUntil(scope.within(OPENING_MS, listed));
		await listed;
		await this.#receiveKeys();
		this.#take('counts');
		// The previous first holders keep counting until all callers know the new role, so this waits for their copies.
		this.catchUp(delay.waitMs);
	}

	async #receiveKeys(): Promise<void> {
		const { scope } = this.#host;
		let quietSince: Instant;
		do {
			quietSince = scope.runtime.clock.now();
			await scope.sleep(QUIET_MS);
			await awaitBarrier(this.#host, this.#name, this.holders, WAIT_MS_MAX);
		} while (this.#holder.movedAt > quietSince && !scope.isClosed);
	}

	#take(role: Role): void {
		const { mesh, scope } = this.#host;
		if (scope.leaving.aborted) return;
		const entry = this.#registry.add(role);
		scope.leaving.addEventListener('abort', () => {
			entry.remove();
			// Does not wait for the registry's `change` event, so that the copies begin now and `leave` waits for them.
			this.#holder.setRole(role, mesh.name, false);
		});
	}
}
