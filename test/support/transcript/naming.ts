// Formats names and numbers relative to the run, so that transcript lines survive unrelated changes.

import { type Address, formatAddress } from '../../../src/base/index.ts';
import type { SimHost } from '../../../src/sim/host.ts';
import type { Codec, Member, PacketHandler } from '../../../src/swim/index.ts';
import type { Naming } from './describe.ts';

/**
 * Shows nodes by name, or as `name@ip` at any address but their first. Sequence numbers count from each process's first
 * ping, and incarnations from the name's first start. Digests and state transfers are numbered as they appear.
 */
export class RelativeNaming implements Naming {
	readonly #places = new Map<string, string>();
	readonly #homes = new Map<string, string>();
	readonly #firstSeqNo = new Map<string, number>();
	readonly #firstIncarnation = new Map<string, number>();
	readonly #views = new Map<string, number>();
	readonly #exchanges = new Map<number, number>();

	/** Assigns the host's label and resets its sequence numbering. */
	started({ name, address }: SimHost): string {
		const key = formatAddress(address);
		const home = this.#homes.get(name) ?? key;
		this.#homes.set(name, home);
		const place = home === key ? name : `${name}@${address.host}`;
		this.#places.set(key, place);
		this.#firstSeqNo.delete(place);
		return place;
	}

	/** Records the first incarnation of a name, which is shown as +0. */
	born({ name, incarnation }: Member): void {
		if (!this.#firstIncarnation.has(name)) this.#firstIncarnation.set(name, incarnation);
	}

	/** Call it for every packet, so that it can record each sender's first sequence number. */
	sent(from: string, bytes: Uint8Array, codec: Codec): void {
		if (this.#firstSeqNo.has(from)) return;
		codec.readPacket(bytes, {
			...IGNORE,
			ping: ({ seqNo }) => this.#firstSeqNo.set(from, seqNo),
		});
	}

	place(address: Address): string {
		return this.#places.get(formatAddress(address)) ?? formatAddress(address);
	}

	seqNo(owner: string, seqNo: number): string {
		const first = this.#firstSeqNo.get(owner);
		return first === undefined ? `#${seqNo}` : `#${((seqNo - first) >>> 0) + 1}`;
	}

	member(name: string, incarnation: number): string {
		const first = this.#firstIncarnation.get(name);
		if (first === undefined) return `${name}@${incarnation}`;
		return incarnation < first ? `${name}-${first - incarnation}` : `${name}+${incarnation - first}`;
	}

	/** The inverse of {@link member}; undefined when the text names no member that has started. */
	parseMember(text: string): { readonly name: string; readonly incarnation: number } | undefined {
		const match = /^(.+?)([+-]\d+)$/.exec(text);
		if (!match) return undefined;
		const first = this.#firstIncarnation.get(match[1]!);
		return first === undefined ? undefined : { name: match[1]!, incarnation: first + Number(match[2]) };
	}

	view(a: number, b: number): string {
		return String(ordinal(this.#views, `${a} ${b}`));
	}

	exchange(nonce: number): string {
		return `(exchange ${ordinal(this.#exchanges, nonce)})`;
	}
}

function ordinal<Key>(seen: Map<Key, number>, key: Key): number {
	const known = seen.get(key) ?? seen.size + 1;
	seen.set(key, known);
	return known;
}

const ignore = (): void => undefined;
const IGNORE: PacketHandler = {
	ping: ignore,
	indirectPing: ignore,
	ack: ignore,
	nack: ignore,
	alive: ignore,
	suspect: ignore,
	dead: ignore,
	user: ignore,
	syncRequest: ignore,
	syncPage: ignore,
	syncPageEnd: ignore,
	beacon: ignore,
	rejected: ignore,
};
