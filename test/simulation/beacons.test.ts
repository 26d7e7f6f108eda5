// Beacons reach every member, carry their true age, and are never sent to memberlist peers.

import { describe, expect, it } from 'vitest';
import { createCodec } from '../../src/wire/index.ts';
import { RecordedPacket } from '../support/recorded-packet.ts';
import { type HostOptions, MachineWorld } from '../support/world.ts';

const INTERVAL_MS = 4_000;
const RUN_MS = 60_000;
const codec = createCodec({ packetBytes: 1_400 });

interface SentBeacon {
	readonly from: string;
	readonly to: string;
	readonly number: number;
	readonly at: number;
	readonly ageMs: number;
	readonly arrivesAt: number | undefined;
}

interface Run {
	readonly world: MachineWorld;
	/** Every beacon sent, in order. */
	readonly beacons: readonly SentBeacon[];
}

function run(count: number, options: (i: number) => HostOptions): Run {
	const world = new MachineWorld({ seed: 5, streams: true });
	const beacons: SentBeacon[] = [];
	const hosts = Array.from({ length: count }, (_, i) => world.add(`n${i}`, options(i)));
	const names = new Map(hosts.map(({ address, name }) => [address.host, name]));
	world.sim.observe({
		packet(from, to, bytes, at, arrivals) {
			const record = new RecordedPacket();
			codec.readPacket(bytes, record);
			for (const { type, fields } of record.messages) {
				if (type !== 'beacon') continue;
				const { number, ageMs } = fields as { number: number; ageMs: number };
				const arrivesAt = arrivals[0] === undefined ? undefined : at + arrivals[0];
				beacons.push({ from: from.name, to: names.get(to.host) ?? '', number, at, ageMs, arrivesAt });
			}
		},
	});
	for (const host of hosts.slice(1)) world.discover(host, [hosts[0]!]);
	world.until(() => world.complete, 20_000);
	world.run(RUN_MS);
	return { world, beacons };
}

function counted({ world }: Run): { ages: number; sumMs: number } {
	const all = [...world.hosts.values()].map(({ machine }) => machine.counters.propagation);
	const ages = all.flatMap(({ classes }) => [...classes]).reduce((sum, count) => sum + count, 0);
	return { ages, sumMs: all.reduce((sum, each) => sum + each.sumMs, 0) };
}

describe('beacons', () => {
	it('reach each member once and report the elapsed time, despite clock offsets', () => {
		// Clocks differ by up to 2 s. That may change which member originates a beacon, but not its age.
		const made = run(30, (i) => ({ beaconIntervalMs: INTERVAL_MS, incarnation: 200_000_000 + (i % 3) }));
		const began = new Map<number, number>();
		const came = new Map<string, number>();
		for (const { number, at, ageMs, to, arrivesAt } of made.beacons) {
			if (!began.has(number)) began.set(number, at - ageMs);
			if (arrivesAt === undefined) continue;
			const key = `${to} ${number}`;
			came.set(key, Math.min(arrivesAt, came.get(key) ?? Number.POSITIVE_INFINITY));
		}
		expect(began.size).toBeGreaterThan(RUN_MS / INTERVAL_MS / 2);
		const { ages, sumMs } = counted(made);
		// Every member but the originator. The last beacon may still be in flight.
		expect(ages).toBeGreaterThanOrEqual((began.size - 1) * 29);
		let realMs = 0;
		for (const [key, at] of came) realMs += at - began.get(Number(key.split(' ')[1]))!;
		const meanMs = sumMs / ages;
		expect(meanMs).toBeGreaterThan(5);
		expect(Math.abs(meanMs - realMs / came.size)).toBeLessThan(0.1 * meanMs);
	});

	it('take 11 bytes and obey the retransmit limit', () => {
		const limit = 4 * Math.ceil(Math.log10(31));
		const perNode = new Map<string, number>();
		for (const { from, number } of run(30, () => ({ beaconIntervalMs: INTERVAL_MS })).beacons) {
			perNode.set(`${from} ${number}`, (perNode.get(`${from} ${number}`) ?? 0) + 1);
		}
		expect(Math.max(...perNode.values())).toBeLessThanOrEqual(limit);
		expect(codec.beacon(1, 1)).toHaveLength(11);
	});

	it('are never sent to memberlist peers, or when disabled', () => {
		const { beacons } = run(6, (i) => ({ beaconIntervalMs: INTERVAL_MS, extensions: i !== 3 }));
		expect(beacons.length).toBeGreaterThan(0);
		expect(beacons.filter(({ to, from }) => to === 'n3' || from === 'n3')).toEqual([]);
		expect(run(4, () => ({})).beacons).toEqual([]);
	});

	it('are ignored if stale, far in the future, duplicated, or sent by a non-member', () => {
		const made = run(3, () => ({ beaconIntervalMs: INTERVAL_MS }));
		const { world } = made;
		const [a, b] = [world.hosts.get('n0')!, world.hosts.get('n1')!];
		const last = made.beacons.at(-1)!.number;
		const count = (): number => a.machine.counters.propagation.classes.reduce((sum, each) => sum + each, 0);
		const before = count();
		const send = (number: number, from = b.address): void => {
			const packet = codec.packet();
			packet.message(codec.beacon(number, 1));
			world.input(a, { type: 'packet', from, bytes: packet.finish({ crc: false }) });
		};
		send(last + 4_000_000_000);
		send(last - 1);
		send(last + 1, { host: '10.99.0.1', port: 7946 });
		expect(count()).toBe(before);
		send(last + 1);
		send(last + 1);
		expect(count()).toBe(before + 1);
	});
});
