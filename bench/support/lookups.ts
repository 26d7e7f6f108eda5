// A real node with announced members, and the CPU time of lookups on it.

import { utf8 } from '../../src/base/index.ts';
import { createMesh, type Member } from '../../src/mesh/index.ts';
import type { MeshNode } from '../../src/mesh/mesh-node.ts';
import { MemoryNetwork } from '../../src/net/index.ts';
import { IdentityPool } from '../../src/swim/index.ts';
import { createCodec } from '../../src/wire/index.ts';
import { spread } from './report.ts';

const KEYS = Array.from({ length: 4_000 }, (_, i) => `user:${i * 7_919}`);
const WARM_UP_ROUNDS = 5;
const ROUNDS = 15;
/** Calls of each lookup before it is measured. */
export const WARM_UP_CALLS = WARM_UP_ROUNDS * KEYS.length;

const codec = createCodec({ packetBytes: 1_400 });
const identities = new IdentityPool(codec.decodeTags);

/** A node that owns no keys. */
export async function startClient(): Promise<MeshNode> {
	const transport = new MemoryNetwork().transport({ host: '127.0.0.1', port: 1 });
	return (await createMesh({ name: 'client', weight: 0, transport })) as MeshNode;
}

/** Adds a member to the view. It stays alive, because the measurement never yields to the node's timers. */
export function announce(mesh: MeshNode, index: number, tags: Member['tags']): void {
	const identity = identities.identity({
		name: utf8(`store-${index}`),
		addr: Uint8Array.of(127, 0, 0, 1),
		port: 2 + index,
		meta: codec.encodeTags(tags),
		vsn: Uint8Array.from(mesh.status.config.vsn),
	});
	const packet = codec.packet();
	packet.message(codec.alive(identity, 1));
	mesh.deliver({ type: 'packet', from: identity.address, bytes: packet.finish({ crc: false }) });
}

/** Makes an announced member suspect, which for a route is the same as silent. The first member accuses it. */
export function accuse(mesh: MeshNode, index: number): void {
	const packet = codec.packet();
	packet.message(codec.suspect(utf8(`store-${index}`), 1, utf8('store-0')));
	mesh.deliver({ type: 'packet', from: mesh.member('store-0')!.address, bytes: packet.finish({ crc: false }) });
}

/** Median CPU time of each lookup in microseconds. They take turns, so that other load affects all alike. */
export function measure(...lookups: readonly ((key: string) => unknown)[]): number[] {
	const rounds = Array.from({ length: WARM_UP_ROUNDS + ROUNDS }, () =>
		lookups.map((lookup) => {
			const before = process.cpuUsage();
			for (const key of KEYS) lookup(key);
			const { user, system } = process.cpuUsage(before);
			return (user + system) / KEYS.length;
		}),
	).slice(WARM_UP_ROUNDS);
	return lookups.map((_, i) => spread(rounds.map((times) => times[i] as number)).median);
}
