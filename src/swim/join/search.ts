// Decides which addresses a node contacts, and when, while it has not found its cluster (X11: reconnection).

import type { Address } from '../address.ts';
import type { Instant } from '../member.ts';
import type { Target } from '../state/address-book.ts';
import type { Context } from '../state/context.ts';
import { NO_SLOT } from '../state/member-table.ts';

export interface Contacts {
	/** Whether the address may be contacted, and no attempt to contact it is in progress. */
	readonly isIdle: (target: Target) => boolean;
	contact(target: Target): void;
}

/** Addresses that a node contacts at once. Seeds come first, but leave room for former members. */
const ADDRESSES_PER_ROUND = 8;
const MIN_FORMER_PER_ROUND = 2;
/** The first interval between rounds. Once all addresses are tried, it doubles up to a fifth of the reconnect interval. */
const ALONE_RETRY_MS = 200;
const ALONE_RETRY_MAX_PART = 5;

/**
 * A node that is alone keeps trying its address book. One that has found only the other processes of its host tries each
 * address once, and then leaves them to the reconnect timer.
 */
export class Search {
	readonly #context: Context;
	readonly #contacts: Contacts;
	/** Members of the previous run that have not been contacted yet. */
	#remembered: Target[] = [];
	#retryMs = ALONE_RETRY_MS;
	#retryAt: Instant = 0;
	#startedAt: Instant = 0;

	constructor(context: Context, contacts: Contacts) {
		this.#context = context;
		this.#contacts = contacts;
	}

	get isAlone(): boolean {
		return this.#context.table.live <= 1;
	}

	/** Whether this node has not found its cluster, and has addresses that it has never contacted. */
	get hasUntried(): boolean {
		return (this.#remembered.length > 0 || this.#context.book.hasUntriedSeeds) && !hasFoundCluster(this.#context);
	}

	/** The time of the next round; `Infinity` if there is none. */
	get nextAt(): Instant {
		return this.isAlone || this.hasUntried ? this.#retryAt : Number.POSITIVE_INFINITY;
	}

	start(remembered: Target[]): void {
		this.#remembered = remembered;
		this.#startedAt = this.#context.now;
		this.#retryAt = this.#context.now;
	}

	/** Whether the tombstone of a former member has expired. A member of the previous run counts as dead since the start. */
	isExpired({ nameBytes }: Target): boolean {
		const { table, now, config } = this.#context;
		return now - this.#startedAt >= config.tombstoneMs && table.findName(nameBytes) === NO_SLOT;
	}

	/** Called when there are new seeds. Returns whether a round is due now. */
	restart(): boolean {
		if (hasFoundCluster(this.#context)) return false;
		this.#retryMs = ALONE_RETRY_MS;
		this.#retryAt = this.#context.now;
		return true;
	}

	/** Called after each successful contact. */
	noteContact(): void {
		if (!hasFoundCluster(this.#context)) return;
		this.#remembered = [];
		this.#retryMs = ALONE_RETRY_MS;
	}

	/** Runs a round if one is due. */
	tick(): void {
		const { book, now, config, random, selfIdentity } = this.#context;
		if (now < this.nextAt) return;
		const count = Math.max(MIN_FORMER_PER_ROUND, ADDRESSES_PER_ROUND - this.#trySeeds());
		if (book.ports && this.isAlone) this.#tryPorts({ host: selfIdentity.address.host, port: book.ports.first });
		const isFirstPass = this.#remembered.length > 0;
		const isWanted = (target: Target): boolean => this.#contacts.isIdle(target) && !this.isExpired(target);
		const former = isFirstPass ? this.#remembered.splice(0, count) : book.pickFormer(count, random, isWanted);
		for (const member of former) this.#contacts.contact(member);
		this.#retryAt = now + this.#retryMs;
		// No backoff during the first pass, because readiness waits for its end.
		if (this.hasUntried) return;
		this.#retryMs = Math.min(this.#retryMs * 2, config.reconnectIntervalMs / ALONE_RETRY_MAX_PART);
	}

	/** Contacts the next seeds, untried ones first, and returns their number. */
	#trySeeds(): number {
		const { book } = this.#context;
		const isIdle = ({ address }: Target): boolean => book.targetsOf(address).some(this.#contacts.isIdle);
		const untried = book.takeUntriedSeeds(ADDRESSES_PER_ROUND).filter(isIdle);
		for (const { address } of untried) this.#tryPorts(address);
		const others = this.isAlone ? book.nextSeeds(ADDRESSES_PER_ROUND - untried.length, isIdle) : [];
		for (const { address } of others) this.#tryPorts(address);
		return untried.length + others.length;
	}

	#tryPorts(seed: Address): void {
		const { isIdle } = this.#contacts;
		for (const target of this.#context.book.targetsOf(seed).filter(isIdle)) this.#contacts.contact(target);
	}
}

/** With a range of ports, the processes of one host find each other first, so only another host counts. */
function hasFoundCluster({ table, book, selfIdentity }: Context): boolean {
	if (table.live > (book.ports?.count ?? 1)) return true;
	if (table.live <= 1) return false;
	for (let slot = 0; slot < table.slots; slot++) {
		const isLive = table.isKnown(slot) && table.isLive(slot);
		if (isLive && table.identity(slot).address.host !== selfIdentity.address.host) return true;
	}
	return false;
}
