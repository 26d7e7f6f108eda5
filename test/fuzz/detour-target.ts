// The fuzz target for the packets of detours: any bytes cause at most one packet, to a live member, that is no longer.

import { Relay, type RelayParts } from '../../src/mesh/channels/relay.ts';
import { WireError } from '../../src/swim/index.ts';
import { DetourLeg, readDetour } from '../../src/wire/index.ts';
import vectors from '../golden/vectors/channels.json' with { type: 'json' };

const LIVE = ['a', 'b', 'h'];

/** The member h receives the bytes from a. */
function run(bytes: Uint8Array): void {
	const sent: { to: unknown; body: Uint8Array }[] = [];
	const route = (name: string) => (LIVE.includes(name) ? { address: name } : undefined);
	const relay = new Relay({
		port: { name: 'h', packetRoom: 1_300, route, countRejected: () => undefined },
		scope: { runtime: { clock: { now: () => 0 } } },
		send: ({ address }: { address: string }, body: Uint8Array) => sent.push({ to: address, body }),
	} as unknown as RelayParts);
	try {
		relay.receive('a', bytes);
	} catch (error) {
		if (!(error instanceof WireError)) throw error;
	}
	if (sent.length > 1) throw new Error(`sends ${sent.length} packets`);
	for (const { to, body } of sent) {
		const isForwarded = readDetour(body).leg === DetourLeg.fromHelper;
		if (to !== (isForwarded ? 'b' : 'a')) throw new Error(`sends to ${to}`);
		if (isForwarded && bytes[0] !== DetourLeg.toHelper) throw new Error('forwards a packet again');
		if (body.length > bytes.length) throw new Error(`answers ${bytes.length} bytes with ${body.length}`);
	}
}

export const DETOUR_TARGET = { name: 'detour', seeds: vectors.detours.map(({ hex }) => Buffer.from(hex, 'hex')), run };
