// Measures the lookup of three replicas in three zones against `route`, on a real node with 100 and 1,000 members.

import { parseArgs } from 'node:util';
import { createMesh, type Member } from '../src/mesh/index.ts';
import type { MeshNode } from '../src/mesh/mesh-node.ts';
import { MemoryNetwork } from '../src/net/index.ts';
import { IdentityPool, utf8 } from '../src/swim/index.ts';
import { createCodec } from '../src/wire/index.ts';
import { Report, round, spread } from './support/report.ts';

const KEYS = Array.from({ length: 4_000 }, (_, i) => `user:${i * 7_919}`);
const ROUNDS = 7;

/** The zone of each member. */
const LAYOUTS: Readonly<Record<string, (index: number) => number>> = {
	'3 equal': (i) => i % 3,
	'3, one with 1 member': (i) => (i === 0 ? 2 : i % 2),
	'3, two with 1 member': (i) => Math.min(i, 2),
	'3, one with 1/7': (i) => (i % 7 === 0 ? 2 : i % 2),
	'2 equal': (i) => i % 2,
	'one per member': (i) => i,
};

const codec = createCodec({ packetBytes: 1_400 });
const identities = new IdentityPool(codec.decodeTags);

/** Adds a member to the view. It stays alive, because the measurement never yields to the node's timers. */
function announce(mesh: MeshNode, index: number, tags: Member['tags']): void {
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

/** Median CPU time of each lookup in microseconds. They take turns, so that other load affects all alike. */
function measure(...lookups: readonly ((key: string) => unknown)[]): number[] {
	const rounds = Array.from({ length: ROUNDS }, () =>
		lookups.map((lookup) => {
			const before = process.cpuUsage();
			for (const key of KEYS) lookup(key);
			const { user, system } = process.cpuUsage(before);
			return (user + system) / KEYS.length;
		}),
	);
	return lookups.map((_, i) => spread(rounds.map((times) => times[i] as number)).median);
}

const { values } = parseArgs({ options: { json: { type: 'boolean', default: false } } });
const report = new Report('CPU time of group.replicas(key, 3) with spread, and of mesh.route(key, 3).', values.json);
let worst = 0;
for (const members of [100, 1_000]) {
	const transport = new MemoryNetwork().transport({ host: '127.0.0.1', port: 1 });
	const mesh = (await createMesh({ name: 'client', weight: 0, transport })) as MeshNode;
	for (let i = 0; i < members; i++) {
		const zones = Object.entries(LAYOUTS).map(([tag, zoneOf]) => [tag, `${zoneOf(i)}`]);
		announce(mesh, i, { role: 'store', ...Object.fromEntries(zones) });
	}
	for (const zones of Object.keys(LAYOUTS)) {
		const group = mesh.group({ role: 'store' }, { spread: zones });
		if (group.ring.size !== members) throw new Error(`the group has ${group.ring.size} of ${members} members`);
		const [route = 0, replicas = 0, withGroup = 0] = measure(
			(key) => mesh.route(key, 3),
			(key) => group.replicas(key, 3),
			(key) => mesh.group({ role: 'store' }, { spread: zones }).replicas(key, 3),
		);
		worst = Math.max(worst, replicas / route);
		const times = { 'route µs': round(route), 'replicas µs': round(replicas), ratio: round(replicas / route) };
		report.add({ members, zones, ...times, 'with mesh.group µs': round(withGroup) });
	}
	await mesh.close();
}
report.target('replicas costs at most 3 times route', `at most ${round(worst)} times`, worst <= 3);
report.print();
