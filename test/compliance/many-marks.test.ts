// A thousand marks at once, and their end, displace no earlier event and end no reader.

import { afterEach, expect, it, onTestFinished } from 'vitest';
import { type Address, utf8 } from '../../src/base/index.ts';
import { createHandler } from '../../src/exports/http.ts';
import type { Transport } from '../../src/net/index.ts';
import type { EventPage } from '../../src/status/index.ts';
import { IdentityPool, isMarkChange, type NetworkInput, type PacketWriter } from '../../src/swim/index.ts';
import { createCodec } from '../../src/wire/index.ts';
import { closeAll, serveFlight } from '../support/flight-server.ts';
import { followAction } from '../support/follow-action.ts';
import { start } from '../support/mesh.ts';
import { until } from '../support/until.ts';

const MEMBERS = 1_000;
const codec = createCodec({ packetBytes: 1_400 });
const ignore = (): void => undefined;

/** Plays all other members, which only answer pings. */
class Crowd implements Transport {
	readonly faults = {};
	isReachable = true;
	#deliver: (input: NetworkInput) => void = ignore;

	async open(deliver: (input: NetworkInput) => void): Promise<Address> {
		this.#deliver = deliver;
		return { host: '127.0.0.1', port: 1 };
	}

	async close(): Promise<void> {
		this.#deliver = ignore;
	}

	perform(output: Parameters<Transport['perform']>[0]): void {
		if (output.type !== 'packet' || !this.isReachable) return;
		const ping = ({ seqNo }: { seqNo: number }): void =>
			void setImmediate(() => this.#send(output.to, (packet) => packet.ack(seqNo, undefined, undefined)));
		codec.readPacket(output.bytes, {
			ping,
			indirectPing: ignore,
			alive: ignore,
			suspect: ignore,
			dead: ignore,
		} as never);
	}

	announce(vsn: Uint8Array): void {
		const identities = new IdentityPool(codec.decodeTags);
		const shared = { addr: Uint8Array.of(127, 0, 0, 1), meta: new Uint8Array(0), vsn };
		for (let i = 0; i < MEMBERS; i++) {
			const identity = identities.identity({ ...shared, name: utf8(`m${i}`), port: 2 + i });
			this.#send(identity.address, (packet) => packet.message(codec.alive(identity, 1)));
		}
	}

	#send(from: Address, write: (packet: PacketWriter) => void): void {
		const packet = codec.packet();
		write(packet);
		this.#deliver({ type: 'packet', from, bytes: packet.finish({ crc: false }) });
	}
}

/** Reads in the background. A reader that ends early shows as missing items. */
function collect<Item>(items: AsyncIterable<Item>): Item[] {
	const collected: Item[] = [];
	const read = async (): Promise<void> => {
		for await (const item of items) collected.push(item);
	};
	read().catch(ignore);
	return collected;
}

afterEach(closeAll);

it('events(), MeshEvents and the live stream report a short outage among 1,000 members', async () => {
	const crowd = new Crowd();
	const mesh = await start('node', { transport: crowd, streams: false, suspicionTimeoutMs: 60_000, onWarning: ignore });
	const { status } = mesh;
	crowd.announce(Uint8Array.from(status.config.vsn));
	const history = status.events.after(0).events;
	const stop = new AbortController();
	onTestFinished(() => stop.abort());
	const { signal } = stop;
	const { address } = await serveFlight({ source: status });
	const events = collect(mesh.events());
	const pages = collect(
		followAction(address, 'MeshEvents', { follow: true }, { timeoutMs: 30_000, signal }),
	) as EventPage[];
	const { body } = await createHandler(mesh).fetch(new Request('http://localhost/api/v1/live'));
	const live = collect(body!.pipeThrough(new TextDecoderStream(), { signal }));
	await until(
		'it has probed enough for a roll call',
		() => pages.length > 0 && status.counters.probeAnswers.direct >= 10,
	);

	crowd.isReachable = false;
	await until('the marks', () => mesh.members.filter(({ silent }) => silent).length === MEMBERS);
	crowd.isReachable = true;
	await until('the end of the marks', () => !mesh.members.some(({ silent }) => silent));

	const logged = status.events.after(0).events;
	expect(logged.slice(0, history.length)).toEqual(history);
	// The few members that were accused before the roll call have no such events.
	const marks = logged.filter(isMarkChange).length;
	expect(marks).toBeGreaterThan(1.8 * MEMBERS);
	await until('events()', () => events.filter(isMarkChange).length === marks);
	await until('MeshEvents', () => pages.flatMap((page) => page.events).filter(({ silent }) => silent).length === marks);
	await until('the live stream', () => live.join('').match(/"silent":true/g)?.length === marks);
});
