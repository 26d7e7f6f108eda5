// Records the events and messages of a simulated cluster as timestamped lines.

import type { Address } from '../../../src/base/index.ts';
import type { SimHost } from '../../../src/sim/host.ts';
import type { Observer } from '../../../src/sim/observer.ts';
import type { SimTime } from '../../../src/sim/time-queue.ts';
import type { Codec, CommandResult, Input, MeshEvent, NetworkOutput, StreamId } from '../../../src/swim/index.ts';
import { createCodec } from '../../../src/wire/index.ts';
import {
	describeEvent,
	describePacket,
	describeResult,
	describeStream,
	type Naming,
	PLAIN_NAMING,
} from './describe.ts';
import type { RelativeNaming } from './naming.ts';

/** Filters that select the lines of a transcript. */
export interface Shown {
	readonly events: boolean;
	/** Probes whose direct ping was not answered in time. */
	readonly probes: boolean;
	/** Packets and stream messages. */
	readonly packets: boolean;
	/** Only lines from or to these nodes; empty for all. */
	readonly of: readonly string[];
	/** Only lines from these nodes; empty for all. */
	readonly from: readonly string[];
	/** Only lines that contain one of these names or words; empty for all. */
	readonly about: readonly string[];
}

export const NOTHING: Shown = { events: false, probes: false, packets: false, of: [], from: [], about: [] };

/** Writes `time  node  text` lines. Attach it before the first host starts. */
export class Transcript implements Observer {
	readonly #naming: RelativeNaming;
	/** A naming without side effects, so that lines that are filtered out consume no numbers. */
	readonly #filterNaming: Naming;
	readonly #now: () => SimTime;
	readonly #codec: Codec = createCodec({ packetBytes: 65_000 });
	readonly #peers = new Map<SimHost, Map<StreamId, string>>();
	#lines: string[] = [];
	#column = 0;
	shown: Shown = { ...NOTHING, events: true };

	constructor(naming: RelativeNaming, now: () => SimTime) {
		this.#naming = naming;
		this.#now = now;
		this.#filterNaming = {
			...PLAIN_NAMING,
			exchange: () => '(exchange)',
			place: (address) => naming.place(address),
			member: (name, incarnation) => naming.member(name, incarnation),
		};
	}

	/** Returns and clears the accumulated lines. */
	take(): readonly string[] {
		const lines = this.#lines;
		this.#lines = [];
		return lines;
	}

	write(who: string, what: string): void {
		const line = `${this.#now().toFixed(1).padStart(9)}  ${who.padEnd(this.#column)}  ${what}`;
		this.#lines.push(line.trimEnd());
	}

	started(host: SimHost): void {
		// Room for `a → b`.
		this.#column = Math.max(this.#column, 2 * this.#naming.started(host).length + 3);
		this.#peers.set(host, new Map());
	}

	event(host: SimHost, event: MeshEvent): void {
		if (event.type === 'state' && event.why.code === 'started') this.#naming.born(event.member);
		const place = this.#place(host);
		const wanted = event.type === 'probe' ? this.shown.probes : this.shown.events;
		if (!wanted || !this.#concerns(place)) return;
		const text = describeEvent(event, this.#naming);
		if (this.#mentions(`${place} ${text}`)) this.write(place, text);
	}

	settled(host: SimHost, _id: number, result: CommandResult): void {
		const place = this.#place(host);
		if (this.shown.events && this.#concerns(place)) this.write(place, describeResult(result, this.#naming));
	}

	packet(host: SimHost, address: Address, bytes: Uint8Array, _at: SimTime, arrivals: readonly number[]): void {
		const from = this.#place(host);
		const to = this.#naming.place(address);
		this.#naming.sent(from, bytes, this.#codec);
		this.#conversation(from, arrivals.length > 0 ? '→' : '↛', to, (naming) =>
			describePacket(this.#codec, naming, { bytes, from, to }),
		);
	}

	stepped(host: SimHost, input: Input): void {
		const peers = this.#peers.get(host);
		if (input.type === 'accept') peers?.set(input.stream, this.#naming.place(input.from));
		if (input.type !== 'fail' || !input.refused) return;
		this.#conversation(peers?.get(input.stream) ?? '?', '⇒', this.#place(host), () => 'tcp refused');
	}

	stream(host: SimHost, output: Exclude<NetworkOutput, { type: 'packet' }>): void {
		const from = this.#place(host);
		const peers = this.#peers.get(host);
		if (output.type === 'open') peers?.set(output.stream, this.#naming.place(output.to));
		const to = peers?.get(output.stream) ?? '?';
		// The host writes nothing more after an end or a reset.
		if (output.type === 'end' || output.type === 'reset') peers?.delete(output.stream);
		if (output.type === 'reset') this.#conversation(from, '⇒', to, () => 'tcp reset');
		if (output.type !== 'write') return;
		const { bytes, stream } = output;
		// Outgoing streams have odd IDs.
		const by = stream % 2 === 1 ? 'dialer' : 'listener';
		this.#conversation(
			from,
			'⇒',
			to,
			(naming) => `tcp ${describeStream(this.#codec, naming, { bytes, from, to, by })}`,
		);
	}

	#conversation(from: string, arrow: string, to: string, describe: (naming: Naming) => string): void {
		if (!this.shown.packets || !this.#concerns(from, to)) return;
		if (!this.#mentions(`${from} ${to} ${describe(this.#filterNaming)}`)) return;
		this.write(`${from} ${arrow} ${to}`, describe(this.#naming));
	}

	#place(host: SimHost): string {
		return this.#naming.place(host.address);
	}

	#concerns(speaker: string, listener: string = speaker): boolean {
		const { of, from } = this.shown;
		if (from.length > 0 && !from.includes(speaker)) return false;
		return of.length === 0 || of.includes(speaker) || of.includes(listener);
	}

	#mentions(text: string): boolean {
		const { about } = this.shown;
		return about.length === 0 || about.some((name) => text.split(/[^\w@.]+/).includes(name));
	}
}
