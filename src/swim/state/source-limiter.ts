// Counts rejected input by host, and ignores hosts that flood this node with invalid packets.

import type { Address } from '../../base/index.ts';
import type { Instant } from '../member.ts';
import type { MemberTable } from './member-table.ts';

/** Rejected input of one host. */
export interface RejectedSource {
	readonly host: string;
	/** Number of rejected packets, messages and streams, including packets dropped while the host was muted. */
	readonly refused: number;
}

interface Source {
	rejected: number;
	/** Invalid packets since `second`. */
	undecodable: number;
	second: Instant;
	mutedUntil: Instant;
	/** Ports of known members on that host, and the version of the view for which they were determined. */
	members: ReadonlySet<number>;
	membersAsOf: number;
}

const MUTED_MS = 1_000;

export class SourceLimiter {
	readonly #table: MemberTable;
	/** A number that changes with the view. */
	readonly #version: () => number;
	readonly #capacity: number;
	readonly #undecodablePerSecond: number;
	/** Sources by host, least recently rejected first. */
	readonly #byHost = new Map<string, Source>();
	/** True until the first rejection: the fast path of most nodes. */
	#isEmpty = true;

	constructor(table: MemberTable, version: () => number, limit: number, undecodablePerSecond: number) {
		this.#table = table;
		this.#version = version;
		this.#capacity = limit;
		this.#undecodablePerSecond = undecodablePerSecond;
	}

	get size(): number {
		return this.#byHost.size;
	}

	/** The hosts with the most rejections, the worst first. */
	worst(limit: number): RejectedSource[] {
		const all = [...this.#byHost].map(([host, { rejected }]) => ({ host, refused: rejected }));
		return all.sort((a, b) => b.refused - a.refused).slice(0, limit);
	}

	/** Counts rejected input. Only `undecodable` input can cause a host to be muted. */
	count({ host }: Address, undecodable: boolean, now: Instant): void {
		const source = this.#touch(host);
		source.rejected++;
		if (!undecodable) return;
		if (now - source.second >= 1_000) {
			source.second = now;
			source.undecodable = 0;
		}
		source.undecodable++;
		if (source.undecodable > this.#undecodablePerSecond) source.mutedUntil = now + MUTED_MS;
	}

	/**
	 * Whether to ignore a packet, which is then counted as rejected. Always false for the address of a known member,
	 * because the source address may be forged.
	 */
	mutes({ host, port }: Address, now: Instant): boolean {
		const source = this.#isEmpty ? undefined : this.#byHost.get(host);
		if (!source || source.mutedUntil <= now || this.#membersOf(host, source).has(port)) return false;
		source.rejected++;
		return true;
	}

	#touch(host: string): Source {
		this.#isEmpty = false;
		const known = this.#byHost.get(host);
		const never = Number.NEGATIVE_INFINITY;
		const source = known ?? {
			rejected: 0,
			undecodable: 0,
			second: never,
			mutedUntil: never,
			members: new Set<number>(),
			membersAsOf: -1,
		};
		// Move the host to the end, so that the first entry is the one to evict.
		if (known) this.#byHost.delete(host);
		this.#byHost.set(host, source);
		if (this.#byHost.size > this.#capacity) this.#byHost.delete(this.#byHost.keys().next().value!);
		return source;
	}

	#membersOf(host: string, source: Source): ReadonlySet<number> {
		const version = this.#version();
		if (source.membersAsOf === version) return source.members;
		source.membersAsOf = version;
		source.members = memberPorts(this.#table, host);
		return source.members;
	}
}

/** Ports of all members on a host, including dead ones, which may come back. */
export function memberPorts(table: MemberTable, host: string): Set<number> {
	const ports = new Set<number>();
	for (let slot = 0; slot < table.slots; slot++) {
		if (!table.isKnown(slot)) continue;
		const { address } = table.identity(slot);
		if (address.host === host) ports.add(address.port);
	}
	return ports;
}
