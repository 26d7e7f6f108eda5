// Simulated streams: ordered bytes in chunks between two hosts, which wait while nothing passes and break when it lasts.

import {
	type Address,
	type NetworkInput,
	type NetworkOutput,
	type Random,
	randomBelow,
	type StreamId,
} from '../swim/index.ts';
import type { ProxyKind, SimHost } from './host.ts';
import type { Network } from './network.ts';
import type { SimTime, TimeQueue } from './time-queue.ts';

type Endpoint = Pick<SimHost, 'address' | 'up' | 'hasKernel' | 'proxy' | 'inBurst'>;

interface End<Host> {
	readonly host: Host;
	readonly id: StreamId;
	peer: End<Host> | undefined;
	/** The latest planned arrival: order is kept. */
	lastArrival: SimTime;
	open: boolean;
	/** What was written while nobody had answered the dial; undefined from then on. */
	unsent: Message[] | undefined;
}

type StreamOutput = Exclude<NetworkOutput, { type: 'packet' }>;
type StreamInput = Exclude<NetworkInput, { type: 'packet' }>;
/** What comes out at the other end, which has a number of its own for the stream. */
type Message = (stream: StreamId) => StreamInput;

export interface StreamNetOptions<Host extends Endpoint> {
	readonly time: TimeQueue;
	readonly network: Network<Host>;
	readonly random: Random;
	/** Who runs at the address, or else ran there last. */
	at(address: Address): Host | undefined;
	/** Whether its process accepts streams while it runs. */
	listens(host: Host): boolean;
	deliver(host: Host, input: StreamInput): void;
}

/** While a link is cut, bytes are tried again so often, as a kernel retransmits; after so long the stream breaks. */
const RETRANSMIT_MS = 200;
const BREAK_MS = 15_000;
/** The way to a firewall, or to an address where nobody ever was. */
const REFUSAL_MS = 1;
const CHUNK_BYTES_MAX = 65_536;

export class StreamNet<Host extends Endpoint> {
	readonly #options: StreamNetOptions<Host>;
	readonly #ends = new Map<Host, Map<StreamId, End<Host>>>();
	#nextAccepted: StreamId = 2;

	constructor(options: StreamNetOptions<Host>) {
		this.#options = options;
	}

	perform(host: Host, output: StreamOutput): void {
		if (output.type === 'open') {
			this.#dial(host, output.stream, output.to);
			return;
		}
		const end = this.#ends.get(host)?.get(output.stream);
		if (!end?.open) return;
		switch (output.type) {
			case 'write':
				for (const bytes of this.#chunks(output.bytes)) this.#send(end, (stream) => ({ type: 'data', stream, bytes }));
				break;
			case 'end':
				this.#send(end, END);
				break;
			case 'reset':
				end.open = false;
				this.#send(end, RESET);
				break;
			default:
				output satisfies never;
		}
	}

	/** The process is gone: its kernel resets what it held, if it still runs itself. */
	drop(host: Host): void {
		for (const end of this.#ends.get(host)?.values() ?? []) {
			if (end.open && host.hasKernel) this.#send(end, RESET);
			end.open = false;
		}
		this.#ends.delete(host);
	}

	/** Knocks until the stream is accepted or refused, or for too long. An answer needs the way back. */
	#dial(host: Host, id: StreamId, to: Address): void {
		const { time, network, at, listens } = this.#options;
		const dialer: End<Host> = { host, id, peer: undefined, lastArrival: time.now, open: true, unsent: [] };
		this.#register(dialer);
		const begun = time.now;
		const knock = (): void => {
			const place = at(to);
			if (!dialer.open) return;
			if (!place || network.refuses(host, place)) {
				time.after(REFUSAL_MS, () => this.#unaccepted(dialer, 'refuses'));
				return;
			}
			const delayMs = network.streamDelay(host, place);
			if (delayMs === undefined) knockAgain();
			else time.after(delayMs, arrive);
		};
		const arrive = (): void => {
			const place = at(to)!;
			if (!dialer.open) return;
			const answer = answerAt(place, listens(place));
			const backMs = answer && network.streamDelay(place, host);
			if (answer === undefined || backMs === undefined) knockAgain();
			else if (answer === 'accepts') this.#accept(dialer, place);
			else time.after(backMs, () => this.#unaccepted(dialer, answer));
		};
		const knockAgain = (): void => {
			if (time.now - begun < BREAK_MS) time.after(RETRANSMIT_MS, knock);
			else this.#deliver(dialer, TIMED_OUT);
		};
		time.after(0, knock);
	}

	/** By the kernel, whether the process runs or is stopped. What was written meanwhile has come with the dial. */
	#accept(dialer: End<Host>, host: Host): void {
		const { time, deliver } = this.#options;
		const id = this.#nextAccepted;
		this.#nextAccepted += 2;
		const accepted: End<Host> = { host, id, peer: dialer, lastArrival: time.now, open: true, unsent: undefined };
		this.#register(accepted);
		this.#send(accepted, CONNECTED);
		const unsent = dialer.unsent ?? [];
		dialer.peer = accepted;
		dialer.lastArrival = time.now;
		dialer.unsent = undefined;
		deliver(host, { type: 'accept', stream: id, from: dialer.host.address });
		for (const message of unsent) this.#deliver(accepted, message);
	}

	/** No process has accepted the stream, but something has answered. */
	#unaccepted(dialer: End<Host>, answer: 'refuses' | ProxyKind): void {
		dialer.unsent = undefined;
		this.#deliver(dialer, answer === 'refuses' ? REFUSAL : CONNECTED);
		if (answer === 'closes') this.#deliver(dialer, END);
	}

	/** In order behind all that was sent before; to whatever peer there is by then. */
	#send(end: End<Host>, message: Message): void {
		if (end.unsent) {
			end.unsent.push(message);
			return;
		}
		const { time, network } = this.#options;
		const { peer } = end;
		if (!peer) return;
		const begun = time.now;
		const attempt = (): void => {
			const delay = network.streamDelay(end.host, peer.host);
			if (delay === undefined) {
				if (time.now - begun >= BREAK_MS) this.#deliver(end, TIMED_OUT);
				else time.after(RETRANSMIT_MS, attempt);
				return;
			}
			end.lastArrival = Math.max(end.lastArrival, time.now + delay);
			time.at(end.lastArrival, () => this.#deliver(peer, message));
		};
		// What is sent now goes behind what waits.
		time.at(Math.max(time.now, end.lastArrival), attempt);
	}

	#deliver(end: End<Host>, message: Message): void {
		if (!end.open || !end.host.up) return;
		const input = message(end.id);
		if (input.type === 'fail') end.open = false;
		this.#options.deliver(end.host, input);
	}

	#register(end: End<Host>): void {
		const ends = this.#ends.get(end.host) ?? new Map<StreamId, End<Host>>();
		ends.set(end.id, end);
		this.#ends.set(end.host, ends);
	}

	*#chunks(bytes: Uint8Array): Generator<Uint8Array> {
		for (let at = 0; at < bytes.length; ) {
			const length = 1 + randomBelow(this.#options.random, Math.min(CHUNK_BYTES_MAX, bytes.length - at));
			yield bytes.slice(at, at + length);
			at += length;
		}
	}
}

const CONNECTED: Message = (stream) => ({ type: 'connected', stream });
const END: Message = (stream) => ({ type: 'end', stream });
const RESET: Message = (stream) => ({ type: 'fail', stream, reason: 'ECONNRESET' });
const TIMED_OUT: Message = (stream) => ({ type: 'fail', stream, reason: 'ETIMEDOUT' });
const REFUSAL: Message = (stream) => ({ type: 'fail', stream, reason: 'ECONNREFUSED', refused: true });

/** Who answers there when a stream is opened: the process, its kernel without it, or a proxy; undefined: nobody. */
function answerAt(host: Endpoint, listens: boolean): 'accepts' | 'refuses' | ProxyKind | undefined {
	if (host.up && listens) return 'accepts';
	return host.proxy ?? (host.hasKernel ? 'refuses' : undefined);
}
