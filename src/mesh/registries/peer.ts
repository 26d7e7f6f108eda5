// One registry's exchange with one process of another member: the copy of its entries, and the snapshots for it.

import type { Instant } from '../../swim/index.ts';
import type { Scope } from '../runtime/scope.ts';
import { Entries, type Stored } from './entries.ts';
import { type Header, type Line, REGISTRY_LIMITS, type RegistryRecord } from './protocol.ts';

/** A slice is indexed in about a millisecond. */
const SLICE_LENGTH = 16_384;
/** Few, so that many new readers do not fill the send queues. */
const SLICES_IN_FLIGHT = 16;
const RETRY_MS = 250;
export const PATIENCE_MS = 30_000;

/** With the approximate memory of the objects around each entry. */
const memoryOf = (entries?: Entries): number => (entries ? entries.bytes + 256 * entries.byId.size : 0);

export interface PeerHost {
	readonly scope: Scope;
	readonly subject: string;
	readonly read: boolean;
	/** The last change of each entry of this process, and the number of the latest. */
	readonly own: { readonly lines: Map<number, string>; readonly entries: Entries; number: number };
	/** The memory of all copies of the node. */
	readonly held: { bytes: number };
	send(to: readonly string[], header: Header, lines?: readonly string[]): Promise<void>;
	report(before: Iterable<Stored>, after: Iterable<Stored>): void;
	/** Compares the peer with the member's record, and returns whether that has a process id. */
	follow(name: string): boolean;
	warnUnsynced(name: string): void;
}

export class Peer {
	readonly name: string;
	/** Undefined until the member's record or its first response has it. */
	processId: number | undefined;
	listed: Entries | undefined;
	/** The member's session, while it gets the changes of this process. */
	served: { readonly session: number; isComplete: boolean } | undefined;
	/** Set while `watch` runs. */
	warnAt: Instant | undefined;
	readonly #host: PeerHost;
	#session = 0;
	/** Of the last change; undefined until a snapshot for the session begins. */
	#number: number | undefined;
	/** A snapshot is indexed aside, and then swapped in. */
	#staged: { readonly entries: Entries; readonly snapshot: number; slices: number } | undefined;
	#heldBytes = 0;
	#needsExchange = true;
	#hasRegistry = true;
	#hasEnded = false;
	/** Set while a retry is scheduled because the copy has exceeded a memory limit. */
	#cancelRetry: (() => void) | undefined;

	constructor(host: PeerHost, name: string) {
		this.#host = host;
		this.name = name;
		this.#newSession();
	}

	get isSynced(): boolean {
		const isLoading = this.#host.read && this.#hasRegistry && (this.#number === undefined || !!this.#staged);
		return !this.#needsExchange && !isLoading && this.served?.isComplete !== false;
	}

	/** X34, rule 1: one exchange repairs both directions, because the other side may have noticed nothing. */
	async watch(delayMs: number): Promise<void> {
		const { scope, follow, warnUnsynced } = this.#host;
		if (this.warnAt !== undefined) return;
		this.warnAt = scope.runtime.clock.now() + PATIENCE_MS;
		let queued: Promise<unknown> | undefined;
		for (await scope.sleep(delayMs); !scope.isClosed && !this.#hasEnded; await scope.sleep(RETRY_MS)) {
			// A process id can arrive or change without an event.
			if ((follow(this.name) && this.isSynced) || this.#hasEnded) break;
			if (!this.isSynced && scope.runtime.clock.now() >= this.warnAt) warnUnsynced(this.name);
			if (this.#needsExchange) queued ??= this.#open().then(() => (queued = undefined));
		}
		this.warnAt = undefined;
	}

	/** X34, rule 4: the reader cannot know that it has missed the last change. */
	dropped(): void {
		this.served = undefined;
		this.#needsExchange = true;
		void this.watch(RETRY_MS);
	}

	end(): void {
		this.#hasEnded = true;
		this.served = undefined;
		this.#list(undefined);
	}

	/** Ignores other processes with the name. A successor repeats its `open` until this node knows of it. */
	receive(processId: number, record: RegistryRecord): void {
		this.processId ??= processId;
		if (processId !== this.processId) return;
		const { read, own } = this.#host;
		const isForSession = 'to' in record && record.to === this.#session;
		if (record.type === 'change') for (const line of record.lines) this.#change(line);
		else if (record.type !== 'slice') {
			if (record.type === 'open') void this.#send({ type: 'accept', to: record.session, session: this.#session, read });
			else if (isForSession) this.#needsExchange = false;
			// A member that opens the registry later starts the exchange itself.
			this.#hasRegistry = record.type !== 'decline';
			const fits = record.type !== 'open' || memoryOf(own.entries) <= (record.room ?? Number.POSITIVE_INFINITY);
			if (!fits) this.served = undefined;
			else if (record.type !== 'decline' && record.read) void this.#serve(record.session);
		} else if (isForSession && read) this.#slice(record);
		this.#count();
		if (!this.isSynced) void this.watch(0);
	}

	#open(): Promise<void> {
		const { read, held } = this.#host;
		const header = { type: 'open', session: this.#session, read } as const;
		if (!this.#cancelRetry) return this.#send(header);
		return this.#send({ ...header, room: Math.max(0, REGISTRY_LIMITS.heldBytes - held.bytes + this.#heldBytes) });
	}

	/** X34, rule 2. Changes are sent between the slices, so the reader has the owner's state after the last one. */
	async #serve(session: number): Promise<void> {
		if (session === this.served?.session) return;
		const { own, scope } = this.#host;
		const [served, snapshot] = [{ session, isComplete: false }, scope.runtime.random.uint32()];
		const remaining = own.lines.values();
		const inFlight: Promise<void>[] = [];
		this.served = served;
		for (let index = 0, last = false; !last && this.served === served; index++) {
			const lines: string[] = [];
			for (let length = 0; length < SLICE_LENGTH && !last; length += lines.at(-1)?.length ?? 0) {
				const { done, value } = remaining.next();
				if (done) last = true;
				else lines.push(value);
			}
			inFlight.push(this.#send({ type: 'slice', to: session, snapshot, index, number: own.number, last }, lines));
			if (inFlight.length === SLICES_IN_FLIGHT) await inFlight.shift();
		}
		await Promise.all(inFlight);
		served.isComplete = true;
	}

	/** X34, rule 3: only the next number is applied. */
	#change(line: Line): void {
		if (this.#number === undefined) return;
		if (line.number !== ++this.#number) this.#newSession();
		else if (this.#staged) this.#staged.entries.apply(line);
		else this.#host.report(...this.listed!.apply(line));
	}

	#slice({ snapshot, index, number, last, lines }: RegistryRecord & { type: 'slice' }): void {
		if (index === 0) this.#staged = { entries: new Entries(this.name, this.processId!), snapshot, slices: 0 };
		if (index === 0) this.#number = number;
		const staged = this.#staged;
		if (staged?.snapshot === snapshot && staged.slices++ === index && number === this.#number) {
			for (const line of lines) staged.entries.apply(line, this.listed);
			this.#count();
			if (last && this.#staged) this.#list(staged.entries);
		} else this.#newSession();
	}

	#list(entries: Entries | undefined): void {
		this.#host.report(this.listed?.byId.values() ?? [], entries?.byId.values() ?? []);
		this.listed = entries;
		this.#staged = undefined;
		this.#count();
	}

	/** A copy that grows beyond a limit is removed, because a part of it is no state that its owner has had. */
	#count(): void {
		const { held, scope, subject } = this.#host;
		const growth = memoryOf(this.listed) + memoryOf(this.#staged?.entries) - this.#heldBytes;
		const { bytes = 0 } = this.#staged?.entries ?? this.listed ?? {};
		this.#heldBytes += growth;
		held.bytes += growth;
		if (growth <= 0 || (held.bytes <= REGISTRY_LIMITS.heldBytes && bytes <= REGISTRY_LIMITS.ownBytes)) return;
		this.#newSession(false);
		this.#list(undefined);
		this.#retryLater();
		const advice = 'use fewer or smaller entries, or { read: false }';
		scope.warn('MESH_REGISTRY_FULL', `${subject} has no room for the entries of ${this.name}; ${advice}`);
	}

	/**
	 * Requests the copy again periodically. Each request states the free memory, so the snapshot is sent only if it fits.
	 */
	#retryLater(): void {
		this.#cancelRetry?.();
		this.#cancelRetry = this.#host.scope.after(PATIENCE_MS, () => {
			this.#cancelRetry = undefined;
			if (this.isSynced || this.#hasEnded) return;
			if (!this.#staged) this.#newSession();
			this.#retryLater();
		});
	}

	/** An exchange then requests a snapshot. */
	#newSession(needsExchange = true): void {
		this.#needsExchange ||= needsExchange;
		this.#session = this.#host.scope.runtime.random.uint32();
		this.#number = undefined;
		this.#staged = undefined;
	}

	#send(header: Header, lines?: readonly string[]): Promise<void> {
		return this.#host.send([this.name], header, lines);
	}
}
