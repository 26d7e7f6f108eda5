// Fuzzes an encrypted cluster from a sender without the key. No packet or stream may change a view.

import { type Address, type Random, randomBelow } from '../../src/base/index.ts';
import { DEFAULTS, type Input, type StreamId } from '../../src/swim/index.ts';
import { Keyring } from '../../src/wire/index.ts';
import { type Host, MachineWorld } from '../support/world.ts';
import { fuzzedBytes, oneOf } from './mutate.ts';

const OUTSIDER: Address = { host: '10.66.6.6', port: 6_666 };
/** Time advances after this many inputs, so that the protocol keeps running. */
const BATCH = 1_000;
const BATCH_MS = 50;

export class SealedMesh {
	readonly #world: MachineWorld;
	readonly #hosts: readonly Host[];
	/** Captured encrypted packets of the members, used as seeds. */
	readonly #captured: readonly Uint8Array[];
	readonly #view: string;
	#inputs = 0;
	#lastStream: StreamId = 1_000_000;

	constructor() {
		// Disable muting, so that every input is parsed.
		const limits = { ...DEFAULTS.limits, nonsensePerSecond: Number.POSITIVE_INFINITY };
		this.#world = new MachineWorld({ limits, wire: { keyring: new Keyring([new Uint8Array(32).fill(3)]) } });
		this.#world.recording = true;
		this.#hosts = this.#world.cluster(3);
		this.#world.until(() => this.#world.complete, 5_000);
		this.#world.setTags(this.#hosts[1]!, { role: 'web' });
		this.#world.run(5_000);
		this.#world.recording = false;
		this.#captured = this.#world.sent.splice(0).map(({ bytes }) => bytes);
		this.#view = this.view;
	}

	/** The views of all nodes, serialised. */
	get view(): string {
		return JSON.stringify(
			this.#hosts.map(({ machine }) => [
				machine.digest,
				machine
					.members()
					.map(({ name, state, incarnation, address, tags }) => [name, state, incarnation, address, tags]),
			]),
		);
	}

	/** Packets and chunks so far. */
	get inputs(): number {
		return this.#inputs;
	}

	/** Sends one packet or one chunked stream. @throws {Error} if a node throws or a view changes. */
	attack(random: Random, seeds: readonly Uint8Array[]): void {
		const host = oneOf(random, this.#hosts);
		const bytes = fuzzedBytes(random, randomBelow(random, 3) ? this.#captured : seeds);
		if (randomBelow(random, 4) > 0) this.#input(host, { type: 'packet', from: OUTSIDER, bytes }, bytes);
		else this.#stream(host, bytes, random);
		if (this.#inputs % BATCH > 0) return;
		this.#world.run(BATCH_MS);
		// Clear the recorded events, so that they do not count as memory growth.
		for (const { events } of this.#hosts) events.length = 0;
		if (this.view !== this.#view) throw new Error(`the view is another one after ${this.#inputs} inputs: ${this.view}`);
	}

	#stream(host: Host, bytes: Uint8Array, random: Random): void {
		this.#lastStream += 2;
		const stream = this.#lastStream;
		this.#input(host, { type: 'accept', stream, from: OUTSIDER }, bytes);
		for (let at = 0; at < bytes.length;) {
			const end = at + 1 + randomBelow(random, bytes.length);
			this.#input(host, { type: 'data', stream, bytes: bytes.slice(at, end) }, bytes);
			at = end;
		}
		this.#input(
			host,
			randomBelow(random, 2) ? { type: 'end', stream } : { type: 'fail', stream, reason: 'gone' },
			bytes,
		);
	}

	#input(host: Host, input: Input, bytes: Uint8Array): void {
		if (input.type === 'packet' || input.type === 'data') this.#inputs++;
		try {
			this.#world.input(host, input);
		} catch (cause) {
			throw new Error(`thrown by ${Buffer.from(bytes).toString('hex')}`, { cause });
		}
	}
}
