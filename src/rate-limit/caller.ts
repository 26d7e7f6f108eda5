// Sends each check to the first holder of its key that replies, or counts it locally if none does.
// This is rule 5 of docs/internals/registries.md.

import type { Instant } from '../swim/index.ts';
import type { Counter } from './api.ts';
import type { Holder } from './holder.ts';
import type { Host } from './host.ts';
import { slotOf } from './keys.ts';
import type { Check, Copy } from './protocol.ts';
import { WAIT_MS_MAX } from './recent-delay.ts';
import { RemoteHolder, type RemoteHolderParts, type TimedCheck } from './remote-holder.ts';

/**
 * After a failure, the next holder is asked only if the check has this much time left. With less, that holder could
 * time out and be skipped only because the previous one was slow.
 */
const LEFT_MS_MIN = 1_000;

interface Call extends TimedCheck {
	/** The members that have not answered, with the reason. */
	readonly failures: { readonly member: string; readonly cause: string }[];
	/** Whether the check was passed to the first holder of its key. */
	isAtFirst: boolean;
	resolve(counter: Counter): void;
}

export class Caller {
	/** The number of finished checks, by where they were counted: on the first holder, on a later one, or locally. */
	readonly checks = { first: 0, second: 0, local: 0 };
	readonly #parts: RemoteHolderParts<Call>;
	readonly #holder: Holder;
	readonly #remotes = new Map<string, RemoteHolder<Call>>();

	constructor(host: Host, name: string, holder: Holder) {
		this.#holder = holder;
		this.#parts = {
			host,
			name,
			isHolder: (member) => holder.placement.isHolder(member),
			onReply: (call, counter) => this.#settle(call, counter),
			onFailure: (call, member, cause) => {
				call.failures.push({ member, cause });
				this.#route(call);
			},
		};
	}

	/** Never rejects. */
	ask(check: Check, calledAt: Instant): Promise<Counter> {
		const deadline = calledAt + WAIT_MS_MAX;
		return new Promise((resolve) => this.#route({ check, deadline, failures: [], isAtFirst: false, resolve }));
	}

	noteCopy(member: string, copy: Copy): void {
		this.#remotes.get(member)?.noteCopy(copy);
	}

	#route(call: Call): void {
		const { host } = this.#parts;
		const slot = slotOf(call.check.key);
		const holders = host.scope.isClosed ? [] : this.#holder.placement.holdersOf(slot);
		const member = this.#choose(holders, call);
		call.isAtFirst = member === holders[0] && call.failures.length === 0;
		if (member === undefined) this.#countAlone(call, holders);
		else if (member === host.mesh.name) this.#countHere(call);
		else {
			this.#holder.copyBeforeCheck(member, slot, call.check.key);
			this.#remoteOf(member).ask(call);
		}
	}

	/** After the first holder, suspects come last: waiting for each process of a failed host would use up the time. */
	#choose(holders: readonly string[], call: Call): string | undefined {
		const { mesh } = this.#parts.host;
		const candidates = holders.filter((name) => name === mesh.name || this.#canAsk(name, call));
		return candidates.find((name) => name === holders[0] || mesh.member(name)?.state === 'alive') ?? candidates[0];
	}

	/** A suspect member is asked too, because it may only be busy, and then still counts its own checks of the key. */
	#canAsk(name: string, { failures, deadline }: Call): boolean {
		if (this.#remotes.get(name)?.isSkipped) return false;
		if (failures.length === 0) return true;
		const hasTime = deadline - this.#parts.host.scope.runtime.clock.now() > LEFT_MS_MIN;
		return hasTime && !failures.some(({ member }) => member === name);
	}

	#remoteOf(member: string): RemoteHolder<Call> {
		let remote = this.#remotes.get(member);
		if (remote === undefined) {
			for (const name of this.#remotes.keys()) if (!this.#parts.isHolder(name)) this.#remotes.delete(name);
			remote = new RemoteHolder(this.#parts, member);
			this.#remotes.set(member, remote);
		}
		return remote;
	}

	#settle({ isAtFirst, resolve }: Call, counter: Counter): void {
		this.checks[isAtFirst ? 'first' : 'second']++;
		resolve(counter);
	}

	#countHere(call: Call): void {
		const counter = this.#holder.apply(call.check, this.#parts.host.now());
		this.#holder.afterCopies(() => this.#settle(call, counter));
	}

	#countAlone({ check, failures, resolve }: Call, holders: readonly string[]): void {
		const { host, name } = this.#parts;
		this.checks.local++;
		resolve(this.#holder.apply(check, host.now()));
		if (holders.length === 0) return;
		const cause = failures.at(-1)?.cause ?? `${holders[0]} has not replied since an earlier check`;
		const problem = `no holder of a key of the counters ${JSON.stringify(name)} answers (${cause})`;
		const effect = 'so this process counts it alone, and clients can exceed their limit';
		host.warn('MESH_COUNTERS_UNREACHABLE', `${problem}, ${effect}; check the network and load of the members`);
	}
}
