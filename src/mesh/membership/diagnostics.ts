// Publishes packets, probes, events and commands of a node on channels of node:diagnostics_channel, for tracing.

import { type Channel, channel, type TracingChannel, tracingChannel } from 'node:diagnostics_channel';
import type { Address } from '../../base/index.ts';
import type { Transport } from '../../net/index.ts';
import { copyDeep } from '../../status/index.ts';
import type { MeshEvent, NetworkInput, NetworkOutput, ProbeAnswer } from '../../swim/index.ts';

/**
 * The published messages by channel. `node` is the name of the publishing node. Channels without subscribers cost
 * nothing. Subscribers run synchronously during the work of the node, so they should return quickly.
 *
 * Commands (`join`, `leave`, `set-tags`) are on the tracing channel `longbow-mesh:command`: `tracing:longbow-mesh:command:start`,
 * `…:asyncEnd`, `…:error` and so on, with a {@link CommandMessage}.
 */
export interface DiagnosticMessages {
	/** One datagram. */
	readonly 'longbow-mesh:packet': {
		readonly node: string;
		readonly direction: 'sent' | 'received';
		readonly peer: Address;
		/** The bytes on the wire, encrypted if there are keys. Do not change them or keep them after the call. */
		readonly bytes: Uint8Array;
	};
	/** The end of a probe, successful or not. */
	readonly 'longbow-mesh:probe': {
		readonly node: string;
		readonly member: string;
		readonly answer: ProbeAnswer;
		/** Round-trip time in milliseconds, if the member answered by packet. */
		readonly rttMs: number | undefined;
	};
	/** The events of `mesh.events()`, published before the listeners of the mesh are called. */
	readonly 'longbow-mesh:event': { readonly node: string; readonly event: MeshEvent };
}

/** The context of a command trace; Node.js adds `result` or `error`. */
export interface CommandMessage {
	readonly node: string;
	readonly command: 'join' | 'leave' | 'remove' | 'set-tags';
}

type Name = keyof DiagnosticMessages;

const PACKET: Channel = channel('longbow-mesh:packet' satisfies Name);
const PROBE: Channel = channel('longbow-mesh:probe' satisfies Name);
const EVENT: Channel = channel('longbow-mesh:event' satisfies Name);
const COMMAND: TracingChannel = tracingChannel('longbow-mesh:command');

/** The channels of one node. */
export class Diagnostics {
	readonly #node: string;

	constructor(node: string) {
		this.#node = node;
	}

	received(input: NetworkInput): void {
		if (PACKET.hasSubscribers && input.type === 'packet') this.#packet('received', input.from, input.bytes);
	}

	/** The sending side of the transport, with its packets published. */
	observe(transport: Pick<Transport, 'perform' | 'retain'>): Pick<Transport, 'perform' | 'retain'> {
		const perform = (output: NetworkOutput): void => {
			if (PACKET.hasSubscribers && output.type === 'packet') this.#packet('sent', output.to, output.bytes);
			transport.perform(output);
		};
		return { perform, ...(transport.retain && { retain: transport.retain.bind(transport) }) };
	}

	probe(member: string, answer: ProbeAnswer, tookMs: number): void {
		if (!PROBE.hasSubscribers) return;
		const rttMs = answer === 'direct' || answer === 'late' ? tookMs : undefined;
		const message: DiagnosticMessages['longbow-mesh:probe'] = { node: this.#node, member, answer, rttMs };
		PROBE.publish(message);
	}

	event(event: MeshEvent): void {
		if (!EVENT.hasSubscribers) return;
		const message: DiagnosticMessages['longbow-mesh:event'] = { node: this.#node, event: copyDeep(event) };
		EVENT.publish(message);
	}

	/** Runs a command and traces it. */
	command<Result>(command: CommandMessage['command'], run: () => Promise<Result>): Promise<Result> {
		const message: CommandMessage = { node: this.#node, command };
		return COMMAND.tracePromise(run, message);
	}

	#packet(direction: 'sent' | 'received', peer: Address, bytes: Uint8Array): void {
		const message: DiagnosticMessages['longbow-mesh:packet'] = { node: this.#node, direction, peer, bytes };
		PACKET.publish(message);
	}
}
