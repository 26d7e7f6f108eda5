// Rule 1: a registry lists the members that have opened the counters. Only they hold keys.

import type { Registry } from '../mesh/index.ts';
import type { Instant } from '../swim/index.ts';
import { Gate } from './gate.ts';
import type { Holder } from './holder.ts';
import type { Host } from './host.ts';
import type { Role } from './placement.ts';
import { checkTopic } from './protocol.ts';
import { WAIT_MS_MAX } from './recent-delay.ts';
import { callRoll } from './roll-call.ts';

/** The first checks wait this long for the list of holders, and are then counted here. */
const OPENING_MS = 1_000;
/** A new member has all its keys when none have arrived for this time, and during a roll call. */
const QUIET_MS = 500;
/** Twice the recent delay. */
const ROLL_CALL_PER_WAIT = 1 / 4;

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

	/** Holds the checks back during a roll call. A member that fails must not make callers with this wait give up. */
	catchUp(waitMs: number): void {
		this.gate.closeUntil(callRoll(this.#host, this.#name, this.holders, ROLL_CALL_PER_WAIT * waitMs));
	}

	async #join(): Promise<void> {
		const { scope, delay } = this.#host;
		this.#take('holds');
		// It rejects if the node has stopped or is displaced.
		const listed = this.#registry.ready().catch(() => undefined);
		this.gate.closeUntil(scope.within(OPENING_MS, listed));
		await listed;
		await this.#receiveKeys();
		this.#take('counts');
		// The former first holders count until all callers have learned of it.
		this.catchUp(delay.waitMs);
	}

	async #receiveKeys(): Promise<void> {
		const { scope } = this.#host;
		let quietSince: Instant;
		do {
			quietSince = scope.runtime.clock.now();
			await scope.sleep(QUIET_MS);
			await callRoll(this.#host, this.#name, this.holders, WAIT_MS_MAX);
		} while (this.#holder.movedAt > quietSince && !scope.isClosed);
	}

	#take(role: Role): void {
		const { mesh, scope } = this.#host;
		if (scope.leaving.aborted) return;
		const entry = this.#registry.add(role);
		scope.leaving.addEventListener('abort', () => {
			entry.remove();
			// Before the event of the registry, so that `leave` finds the copies and waits for them.
			this.#holder.setRole(role, mesh.name, false);
		});
	}
}
