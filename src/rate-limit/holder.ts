// This process as a holder of keys: it counts checks, and keeps the other holders up to date.

import { type Message, sharedBytesOf } from '../mesh/index.ts';
import type { Counter } from './api.ts';
import { Copier } from './copier.ts';
import type { Host } from './host.ts';
import { slotOf } from './keys.ts';
import { COUNTER_LIMITS } from './limits.ts';
import { addTo, counterOf, endOf, mergeParts, moveEnd, newerThan, type Parts, resetParts } from './parts.ts';
import { Placement, type Role } from './placement.ts';
import { type Check, type Copy, copyTopic, decodeCopy, encodeCopy } from './protocol.ts';
import { Table } from './table.ts';

const SWEEP_MS = 10_000;
/** About a millisecond of work. */
const SWEPT_KEYS_PER_TURN = 10_000;

export class Holder {
	readonly table: Table = new Table();
	readonly placement: Placement;
	/** When the last copy of whole slots arrived, on the node's clock. */
	movedAt: number = Number.NEGATIVE_INFINITY;
	readonly #host: Host;
	readonly #topic: string;
	readonly #onCopy: (member: string, copy: Copy) => void;
	/** One for each other member that holds keys. */
	readonly #copiers = new Map<string, Copier>();
	readonly #awaitingCopies: (() => void)[] = [];
	#isSweeping = false;

	constructor(host: Host, name: string, onCopy: (member: string, copy: Copy) => void) {
		this.placement = new Placement(host.ring, (member) => host.mesh.member(member)?.address.host);
		this.#host = host;
		this.#onCopy = onCopy;
		this.#topic = copyTopic(name);
		host.mesh.handle(this.#topic, (message) => this.#receive(message));
	}

	/** Counts a check, and copies the result to the other holders. This node need not be a holder of the key. */
	apply({ type, key, amount, ms }: Check, now: number): Counter {
		const slot = slotOf(key);
		let parts = this.table.get(slot, key, now);
		const endsAt = endOf(parts) ?? (type === 'add' && amount > 0 && ms > 0 ? now + ms : undefined);
		if (type === 'get' || endsAt === undefined) return counterOf(parts, now);
		const before = type === 'reset' ? counterOf(parts, now) : undefined;
		if (type === 'add') parts = addTo(parts, { amount, endsAt, forgivesDebt: ms > 0 }, this.#newId);
		else if (type === 'expire') moveEnd(parts, now + ms);
		else resetParts(parts);
		this.#store(slot, key, parts);
		this.#copyKey(slot, key);
		return before ?? counterOf(parts, now);
	}

	/**
	 * If this process is busy, sends the pending copies together with the reply. Gathering them would take another turn
	 * of the event loop, and a crash during that turn would lose them.
	 */
	hurryCopies(): void {
		if (this.#host.delay.isBusy) for (const copier of this.#copiers.values()) copier.hurry();
	}

	/** Lets this process's count of the key reach the member before a check does, which would otherwise start at 0. */
	copyBeforeCheck(member: string, slot: number, key: string): void {
		this.#copiers.get(member)?.hurryKey(slot, key);
	}

	/**
	 * Like `hurryCopies`, for the checks of this process: if it is busy, calls back after the copies of this turn have
	 * been sent, and otherwise at once.
	 */
	afterCopies(callback: () => void): void {
		const { scope, delay } = this.#host;
		if (!delay.isBusy) callback();
		else if (this.#awaitingCopies.push(callback) === 1) {
			scope.runtime.afterIo(() => {
				const callbacks = this.#awaitingCopies.splice(0);
				this.hurryCopies();
				scope.runtime.afterIo(() => {
					for (const each of callbacks) each();
				});
			});
		}
	}

	setRole(role: Role, member: string, hasRole: boolean): void {
		this.#changeHolders(() => {
			this.placement.setRole(role, member, hasRole);
			this.#updateCopier(member);
		});
	}

	readAddresses(): void {
		this.#changeHolders(() => this.placement.readAddresses());
	}

	/** Changes the holders, and copies each slot to its new holders (rule 4 of docs/internals/registries.md). */
	#changeHolders(change: () => void): void {
		const { placement, table } = this;
		const before = table.slots.map((slot) => ({ slot, holders: placement.holdersOf(slot) }));
		change();
		for (const { slot, holders } of before) {
			const newHolders = placement.holdersOf(slot).filter((holder) => !holders.includes(holder));
			for (const holder of newHolders) this.#copiers.get(holder)?.copySlot(slot);
		}
	}

	readonly #newId = (): number => this.#host.scope.runtime.random.uint32() >>> 1;

	#updateCopier(member: string): void {
		if (!this.placement.isHolder(member)) {
			this.#copiers.get(member)?.end();
			this.#copiers.delete(member);
		} else if (member !== this.#host.mesh.name && !this.#copiers.has(member)) {
			const parts = { host: this.#host, table: this.table, topic: this.#topic, merge: this.#merge };
			this.#copiers.set(member, new Copier(parts, member));
		}
	}

	#copyKey(slot: number, key: string): void {
		for (const holder of this.placement.holdersOf(slot)) this.#copiers.get(holder)?.copyKey(slot, key);
	}

	#holds(slot: number): boolean {
		return this.placement.holdersOf(slot).includes(this.#host.mesh.name);
	}

	/**
	 * Merges a copy, and replies with the parts that the sender lacks. That repairs a key which the sender has evicted or
	 * not yet received.
	 */
	#receive(message: Message): string {
		const now = this.#host.now();
		const copy = decodeCopy(sharedBytesOf(message), now);
		this.#onCopy(message.from!, copy);
		if (copy.isMoving) this.movedAt = this.#host.scope.runtime.clock.now();
		const keys: [string, Parts][] = [];
		let size = 0;
		for (const [key, received] of copy.keys) {
			const slot = slotOf(key);
			const held = this.table.get(slot, key, now);
			// The sender takes this node for a holder, because its view differs. Passes the change on to the actual holders.
			if (!this.#holds(slot) && newerThan(received, held, now).length > 0) this.#copyKey(slot, key);
			const newer = newerThan(held, received, now);
			if (newer.length > 0 && size < COUNTER_LIMITS.batch) keys.push([key, newer]);
			size += newer.length;
			this.#store(slot, key, mergeParts(held, received, now));
		}
		return encodeCopy({ keys, isMoving: false }, now);
	}

	readonly #merge = ({ keys }: Copy): void => {
		const now = this.#host.now();
		for (const [key, received] of keys) {
			const slot = slotOf(key);
			this.#store(slot, key, mergeParts(this.table.get(slot, key, now), received, now));
		}
	};

	#store(slot: number, key: string, parts: Parts): void {
		this.table.set(slot, key, parts);
		this.#host.enforceLimit();
		if (!this.#isSweeping) void this.#sweep();
	}

	/** Frees the keys that have ended, and the slots that others have taken over. */
	async #sweep(): Promise<void> {
		const { scope } = this.#host;
		this.#isSweeping = true;
		while (this.table.size > 0 && !scope.isClosed) {
			await scope.sleep(SWEEP_MS);
			this.#dropMovedSlots();
			let swept = 0;
			for (const slot of this.table.slots) {
				swept += this.table.sweep(slot, this.#host.now());
				if (swept < SWEPT_KEYS_PER_TURN) continue;
				swept = 0;
				await scope.sleep(1);
			}
		}
		this.#isSweeping = scope.isClosed;
	}

	#dropMovedSlots(): void {
		const pending = new Set([...this.#copiers.values()].flatMap((copier) => copier.pendingSlots));
		for (const slot of this.table.slots) {
			const hasMoved = this.placement.holdersOf(slot).length > 0 && !this.#holds(slot);
			if (hasMoved && !pending.has(slot)) this.table.drop(slot);
		}
	}
}
