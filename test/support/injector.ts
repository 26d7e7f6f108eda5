// Injects forged packets into a simulated cluster from a non-member, and decodes recorded packets.

import { type Address, ipBytes, utf8 } from '../../src/base/index.ts';
import { type Codec, EXTENSION_TAG, type Identity, IdentityPool, type PacketWriter } from '../../src/swim/index.ts';
import { type CodecOptions, createCodec } from '../../src/wire/index.ts';
import { type PacketMessage, RecordedPacket } from './recorded-packet.ts';
import type { Host, MachineWorld, Sent } from './world.ts';

export interface Announcement {
	readonly name: string;
	readonly incarnation: number;
	readonly address?: Address;
	readonly tags?: Readonly<Record<string, string>>;
	/** Protocol versions. Default: those of longbow-mesh. */
	readonly vsn?: readonly number[];
}

export const INJECTOR_ADDRESS: Address = { host: '10.66.6.6', port: 6_666 };
/** An address without a host. */
export const NOWHERE: Address = { host: '10.99.0.1', port: 7_946 };

export class Injector {
	readonly codec: Codec;
	readonly #world: MachineWorld;
	readonly #identities: IdentityPool;

	constructor(world: MachineWorld, wire: Partial<CodecOptions> = {}) {
		this.#world = world;
		this.codec = createCodec({ packetBytes: 1_400, ...wire });
		this.#identities = new IdentityPool((meta) => this.codec.decodeTags(meta));
	}

	/** Builds a packet and delivers it immediately. */
	send(to: Host, write: (packet: PacketWriter) => void, from: Address = INJECTOR_ADDRESS, crc = false): void {
		this.deliver(to, this.packet(write, crc), from);
	}

	deliver(to: Host, bytes: Uint8Array, from: Address = INJECTOR_ADDRESS): void {
		this.#world.input(to, { type: 'packet', from, bytes });
	}

	packet(write: (packet: PacketWriter) => void, crc = false): Uint8Array {
		const packet = this.codec.packet();
		write(packet);
		return packet.finish({ crc });
	}

	identity(announcement: Omit<Announcement, 'incarnation'>): Identity {
		const { host, port } = announcement.address ?? NOWHERE;
		return this.#identities.identity({
			name: utf8(announcement.name),
			addr: ipBytes(host)!,
			port,
			meta: this.codec.encodeTags({ [EXTENSION_TAG]: '1', ...announcement.tags }),
			vsn: Uint8Array.from(announcement.vsn ?? [1, 5, 2, 0, 0, 0]),
		});
	}

	/** Sends an alive message. */
	alive(to: Host, announcement: Announcement): void {
		this.send(to, (packet) => packet.message(this.codec.alive(this.identity(announcement), announcement.incarnation)));
	}

	suspect(to: Host, name: string, incarnation: number, by: string): void {
		this.send(to, (packet) => packet.message(this.codec.suspect(utf8(name), incarnation, utf8(by))));
	}

	/** Sends a dead message, which means a leave if `by` equals `name`. */
	dead(to: Host, name: string, incarnation: number, by: string): void {
		this.send(to, (packet) => packet.message(this.codec.dead(utf8(name), incarnation, utf8(by))));
	}
}

const plain = createCodec({ packetBytes: 1_400 });

/** The messages of an unlabelled, unencrypted packet. */
export function messagesOf(bytes: Uint8Array): readonly PacketMessage[] {
	const recorded = new RecordedPacket();
	plain.readPacket(bytes, recorded);
	return recorded.messages;
}

/** Messages of one type among recorded packets, each with its packet. */
export function sentMessages(sent: readonly Sent[], type: string): (Sent & Pick<PacketMessage, 'fields'>)[] {
	return sent.flatMap((each) =>
		messagesOf(each.bytes).flatMap((message) => (message.type === type ? [{ ...each, fields: message.fields }] : [])),
	);
}
