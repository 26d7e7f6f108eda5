// A test client of a transport: it performs outputs and records delivered inputs.

import type { Address } from '../../src/base/index.ts';
import type { Transport } from '../../src/net/index.ts';
import type { NetworkInput, NetworkOutput, StreamId } from '../../src/swim/index.ts';

export class Peer {
	readonly transport: Transport;
	readonly inputs: NetworkInput[] = [];
	/** Violations of the `deliver` contract. Every test expects none. */
	readonly breaches: string[] = [];
	address: Address = { host: '', port: 0 };
	/** Called synchronously from `deliver`. */
	react: ((input: NetworkInput) => void) | undefined;
	#performing = false;
	#closed = false;
	#lastOpened: StreamId = -1;
	readonly #over = new Set<StreamId>();

	constructor(transport: Transport) {
		this.transport = transport;
	}

	async open(): Promise<this> {
		this.address = await this.transport.open((input) => this.#take(input));
		return this;
	}

	perform(output: NetworkOutput): void {
		const nested = this.#performing;
		this.#performing = true;
		this.transport.perform(output);
		this.#performing = nested;
		if (output.type === 'reset') this.#over.add(output.stream);
	}

	send(to: Address, bytes: Uint8Array): void {
		this.perform({ type: 'packet', to, bytes });
	}

	/** Opens a stream with the next odd ID. */
	openStream(to: Address): StreamId {
		this.#lastOpened += 2;
		this.perform({ type: 'open', stream: this.#lastOpened, to });
		return this.#lastOpened;
	}

	write(stream: StreamId, bytes: Uint8Array): void {
		this.perform({ type: 'write', stream, bytes });
	}

	end(stream: StreamId): void {
		this.perform({ type: 'end', stream });
	}

	reset(stream: StreamId): void {
		this.perform({ type: 'reset', stream });
	}

	async close(): Promise<void> {
		const closing = this.transport.close();
		this.#closed = true;
		await closing;
	}

	get packets(): Extract<NetworkInput, { type: 'packet' }>[] {
		return this.inputs.filter((input) => input.type === 'packet');
	}

	/** IDs of the accepted streams, in order. */
	get accepted(): StreamId[] {
		return this.inputs.flatMap((input) => (input.type === 'accept' ? [input.stream] : []));
	}

	received(stream: StreamId): Buffer {
		return Buffer.concat(
			this.inputs.flatMap((input) => (input.type === 'data' && input.stream === stream ? [input.bytes] : [])),
		);
	}

	ended(stream: StreamId): boolean {
		return this.inputs.some((input) => input.type === 'end' && input.stream === stream);
	}

	/** Why the stream failed; `undefined` when it did not. */
	failure(stream: StreamId): string | undefined {
		const fail = this.inputs.find((input) => input.type === 'fail' && input.stream === stream);
		return fail?.type === 'fail' ? fail.reason : undefined;
	}

	/** The transport's fault count for this reason. */
	faults(reason: string): number {
		return this.transport.faults[reason] ?? 0;
	}

	/** Total faults, except RECEIVE_BUFFER, which depends on the host. */
	faultsInAll(): number {
		const { RECEIVE_BUFFER: _, ...others } = this.transport.faults;
		return Object.values(others).reduce((sum, count) => sum + count, 0);
	}

	#take(input: NetworkInput): void {
		this.inputs.push(input);
		if (this.#performing) this.breaches.push(`${input.type} was delivered before perform returned`);
		if (this.#closed) this.breaches.push(`${input.type} was delivered after close`);
		if ('stream' in input) {
			if (this.#over.has(input.stream)) this.breaches.push(`${input.type} for a stream that is over`);
			if (input.type === 'fail') this.#over.add(input.stream);
		}
		if ('bytes' in input && Object.getPrototypeOf(input.bytes) !== Uint8Array.prototype) {
			this.breaches.push(`${input.type} carries something else than a plain Uint8Array`);
		}
		this.react?.(input);
	}
}
