// Thousands of members around one real node: 100 are fully simulated; the rest only answer pings and forward updates.

import { createSocket, type Socket } from 'node:dgram';
import { setTimeout } from 'node:timers/promises';
import { type Address, formatAddress, ipBytes, ipText, utf8 } from '../../src/base/index.ts';
import { Cluster, type SimHost } from '../../src/sim/index.ts';
import {
	type Accusation,
	EXTENSION_TAG,
	type Identity,
	IdentityPool,
	type IndirectPing,
	KnownMembers,
	type PacketHandler,
	type Ping,
	RULES_VERSION,
	resolveConfig,
} from '../../src/swim/index.ts';
import { createCodec } from '../../src/wire/index.ts';

/** Number of fully simulated members. They are expensive, because each has a complete view. */
const MACHINES = 100;
/** Number of members to which a lightweight member sends its own updates. */
const FANOUT = 3;
const PERIOD_MS = 200;
/** Advance the simulation in short slices, so that the sockets are still read. */
const SLICE_MS = 10;
const CAUGHT_UP_MS = 20;

/** The tags of the lightweight members. */
export const ROLE = { role: 'api' };

const { vsn, packetBytes } = resolveConfig({ name: 'any' });
const codec = createCodec({ packetBytes });
const identities = new IdentityPool(codec.decodeTags);
const META = codec.encodeTags({ ...ROLE, [EXTENSION_TAG]: String(RULES_VERSION) });
const ignore = (): void => undefined;

/** A lightweight member, which keeps no view. */
class Extra {
	readonly identity: Identity;
	incarnation: number;
	isUp = true;

	constructor(identity: Identity, incarnation: number) {
		this.identity = identity;
		this.incarnation = incarnation;
	}
}

export class Crowd {
	/** The maximum lag of the simulation behind real time. */
	lateMs = 0;
	readonly #cluster = new Cluster({ seed: 1, host: { streams: false } });
	readonly #machines: SimHost[];
	readonly #extras = new Map<string, Extra>();
	readonly #sockets = new Map<string, Socket>();
	readonly #timers: NodeJS.Timeout[] = [];
	#service: { readonly address: Address; readonly name: Uint8Array } | undefined;
	#behindMs = 0;
	#pings = 0;

	constructor(size: number) {
		const known = new KnownMembers();
		const incarnation = this.#cluster.wallSeconds;
		const members = Array.from({ length: size }, (_, i) => this.#identity(`member-${i}`));
		for (const identity of members) known.add(identity, incarnation);
		for (const identity of members.slice(MACHINES)) {
			this.#extras.set(identity.addressText, new Extra(identity, incarnation));
		}
		this.#machines = members
			.slice(0, MACHINES)
			.map(({ name, address }) => this.#cluster.add(name, { address, incarnation, known }));
		this.#cluster.observe({
			packet: (from, to, bytes) => {
				if (!this.#cluster.hostAt(to)) this.#send(from.address, to, bytes);
			},
		});
	}

	get seeds(): string[] {
		return this.#machines.slice(0, 3).map(({ address }) => formatAddress(address));
	}

	/** Starts running the simulation in real time, connected to the real node with this name and address. */
	surround(name: string, address: Address): void {
		this.#service = { address, name: utf8(name) };
		let before = performance.now();
		const go = (): void => {
			const now = performance.now();
			this.#behindMs += now - before;
			before = now;
			const slice = Math.min(this.#behindMs, SLICE_MS);
			this.#cluster.run(slice);
			this.#behindMs -= slice;
			this.lateMs = Math.max(this.lateMs, this.#behindMs);
		};
		// Every node is probed once in a period, whatever the size of the cluster.
		const probe = (): void => {
			const packet = codec.packet();
			packet.ping(++this.#pings, utf8(name), undefined);
			this.#send(this.#any().identity.address, address, packet.finish({ crc: false }));
		};
		this.#timers.push(setInterval(go, 1), setInterval(probe, PERIOD_MS));
	}

	/** Calls `act` periodically, except while the simulation lags. Returns the number of calls. */
	async change(seconds: number, everyMs: number, act: () => void): Promise<number> {
		let changes = 0;
		for (const endAt = performance.now() + 1_000 * seconds; performance.now() < endAt;) {
			await setTimeout(everyMs);
			if (this.#behindMs > CAUGHT_UP_MS) continue;
			act();
			changes++;
		}
		return changes;
	}

	join(): void {
		const identity = this.#identity(`late-${this.#sockets.size}`);
		const extra = new Extra(identity, this.#cluster.wallSeconds);
		this.#extras.set(identity.addressText, extra);
		this.#gossip(codec.alive(identity, extra.incarnation));
	}

	/** Makes a random member unresponsive for a while, after which it refutes. */
	flap(silentMs: number): void {
		const extra = this.#any();
		extra.isUp = false;
		void setTimeout(silentMs).then(() => {
			extra.isUp = true;
			this.#refute(extra, extra.incarnation);
		});
	}

	leave(): void {
		const extra = this.#any();
		const { nameBytes, addressText } = extra.identity;
		this.#gossip(codec.dead(nameBytes, extra.incarnation, nameBytes));
		extra.isUp = false;
		this.#extras.delete(addressText);
	}

	close(): void {
		for (const timer of this.#timers) clearInterval(timer);
		for (const socket of this.#sockets.values()) socket.close();
		// Members that are still flapping refute later.
		this.#sockets.clear();
	}

	/** Creates a member with its own loopback socket for traffic with the real node. */
	#identity(name: string): Identity {
		const index = this.#sockets.size;
		const socket = createSocket({ type: 'udp4', lookup: (host, _, callback) => callback(null, host, 4) });
		// With a synchronous lookup, the socket is bound when `bind` returns.
		socket.bind(0, `127.1.${index >> 8}.${index & 255}`);
		const { address: host, port } = socket.address();
		const fields = { name: utf8(name), addr: ipBytes(host)!, port, meta: META, vsn: Uint8Array.from(vsn) };
		const identity = identities.identity({ ...fields, processId: 0x1000_0000 });
		socket.on('message', (bytes) => this.#deliver(this.#service!.address, identity.address, new Uint8Array(bytes)));
		this.#sockets.set(identity.addressText, socket);
		return identity;
	}

	#send(from: Address, to: Address, bytes: Uint8Array): void {
		const service = this.#service?.address;
		if (service && to.port === service.port && to.host === service.host) {
			// The real node has no entry in `#sockets`, so its own updates are not sent back to it.
			this.#sockets.get(formatAddress(from))?.send(bytes, to.port, to.host);
			return;
		}
		// Defer delivery, because the receiver may be in the middle of a step.
		this.#cluster.time.plan(this.#cluster.now + 0.2, { run: () => this.#deliver(from, to, bytes) });
	}

	#deliver(from: Address, to: Address, bytes: Uint8Array): void {
		const machine = this.#cluster.hostAt(to);
		const extra = this.#extras.get(formatAddress(to));
		if (machine) this.#cluster.input(machine, { type: 'packet', from, bytes });
		else if (extra?.isUp) this.#receive(extra, from, bytes);
	}

	#receive(extra: Extra, from: Address, bytes: Uint8Array): void {
		let hasUpdates = false;
		const answer = (seqNo: number, isAlive: boolean): void => {
			const packet = codec.packet();
			if (isAlive) packet.ack(seqNo, undefined, undefined);
			else packet.nack(seqNo);
			this.#send(extra.identity.address, from, packet.finish({ crc: false }));
		};
		const accused = ({ node, incarnation }: Accusation): void => {
			hasUpdates = true;
			if (node.equals(extra.identity.nameBytes)) this.#refute(extra, incarnation);
		};
		const handler: PacketHandler = {
			ping: ({ seqNo }: Ping) => answer(seqNo, true),
			indirectPing: ({ seqNo, target, port }: IndirectPing) => {
				const host = ipText(target.bytes.subarray(target.start, target.end))!;
				answer(seqNo, this.#extras.get(formatAddress({ host, port }))?.isUp ?? true);
			},
			suspect: accused,
			dead: accused,
			alive: () => {
				hasUpdates = true;
			},
			ack: ignore,
			nack: ignore,
			user: ignore,
			syncRequest: ignore,
			syncPage: ignore,
			syncPageEnd: ignore,
			beacon: ignore,
			rejected: ignore,
		};
		codec.readPacket(bytes, handler);
		// Forward updates, so that full members receive each as often as they would in a real cluster.
		if (hasUpdates) this.#send(from, this.#anyWithView(), bytes);
	}

	#refute(extra: Extra, incarnation: number): void {
		extra.incarnation = Math.max(extra.incarnation, incarnation + 1);
		this.#gossip(codec.alive(extra.identity, extra.incarnation));
	}

	#gossip(news: Uint8Array): void {
		const packet = codec.packet();
		packet.message(news);
		const bytes = packet.finish({ crc: false });
		for (let i = 0; i < FANOUT; i++) this.#send(this.#any().identity.address, this.#anyWithView(), bytes);
	}

	#any(): Extra {
		const extras = [...this.#extras.values()].filter(({ isUp }) => isUp);
		return extras[Math.floor(Math.random() * extras.length)]!;
	}

	/** Picks the address of a fully simulated member or of the real node. */
	#anyWithView(): Address {
		const index = Math.floor(Math.random() * (MACHINES + 1));
		return this.#machines[index]?.address ?? this.#service!.address;
	}
}
