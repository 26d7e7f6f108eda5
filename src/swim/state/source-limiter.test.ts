// Tests the counting and muting of hosts that send invalid input.

import { describe, expect, it } from 'vitest';
import { INJECTOR_ADDRESS, Injector } from '../../../test/support/injector.ts';
import { MachineWorld } from '../../../test/support/world.ts';
import { utf8 } from '../../base/bytes.ts';
import { State } from '../member.ts';
import { IdentityPool } from './identity.ts';
import { MemberTable } from './member-table.ts';
import { SourceLimiter } from './source-limiter.ts';

function sources(max = 4, perSecond = 10): { sources: SourceLimiter; table: MemberTable; view: { version: number } } {
	const table = new MemberTable();
	const view = { version: 0 };
	return { table, view, sources: new SourceLimiter(table, () => view.version, max, perSecond) };
}

function addMember(table: MemberTable, port: number): void {
	const pool = new IdentityPool(() => ({}));
	const fields = {
		name: utf8(`member-${port}`),
		addr: Uint8Array.of(10, 0, 0, 1),
		port,
		meta: new Uint8Array(0),
		vsn: Uint8Array.of(1, 5, 2, 0, 0, 0),
	};
	table.insert(pool.identity(fields), 1, State.alive, 0);
}

const from = (port: number, host = '10.0.0.1') => ({ host, port });

describe('sources of rejected input', () => {
	it('mutes a host for a second when it exceeds the rate of invalid packets', () => {
		const { sources: all } = sources();
		for (let i = 0; i < 10; i++) all.count(from(1), true, 500);
		expect(all.mutes(from(1), 500)).toBe(false);
		all.count(from(2), true, 900);
		expect(all.mutes(from(3), 1_000)).toBe(true);
		expect(all.mutes(from(3), 1_900)).toBe(false);
		expect(all.worst(5)).toEqual([{ host: '10.0.0.1', refused: 12 }]);
	});

	it('does not mute a host below the rate, or for decodable packets', () => {
		const { sources: all } = sources();
		for (let i = 0; i < 1_000; i++) {
			all.count(from(1), true, i * 100);
			all.count(from(1), false, i * 100);
			expect(all.mutes(from(1), i * 100)).toBe(false);
		}
	});

	it("never mutes a member's address, even if the member joined after its host was muted", () => {
		const { sources: all, table, view } = sources();
		addMember(table, 7946);
		for (let i = 0; i < 100; i++) all.count(from(7946), true, 0);
		expect(all.mutes(from(7946), 1)).toBe(false);
		expect(all.mutes(from(7947), 1)).toBe(true);
		addMember(table, 7947);
		view.version++;
		expect(all.mutes(from(7947), 2)).toBe(false);
	});

	it('evicts the least recently rejected host', () => {
		const { sources: all } = sources(4);
		for (const host of ['10.0.0.1', '10.0.0.2', '10.0.0.3', '10.0.0.4', '10.0.0.1', '10.0.0.5'])
			all.count(from(1, host), true, 0);
		expect(all.size).toBe(4);
		expect(all.worst(9).map(({ host }) => host)).toEqual(['10.0.0.1', '10.0.0.3', '10.0.0.4', '10.0.0.5']);
	});
});

describe('a node under a flood', () => {
	it('counts every packet, limits events, and still accepts packets from the spoofed member', () => {
		const world = new MachineWorld({ streams: false });
		const [node, member] = world.cluster(2);
		world.until(() => world.complete, 5_000);
		const injector = new Injector(world);
		const before = node!.events.length;
		for (let i = 0; i < 5_000; i++) {
			injector.deliver(node!, Uint8Array.of(99));
			injector.deliver(node!, Uint8Array.of(99), member!.address);
		}
		const { rejected } = node!.machine.counters;
		expect((rejected['unknown-type'] ?? 0) + (rejected.muted ?? 0)).toBe(10_000);
		expect(rejected['unknown-type']).toBe(5_000 + node!.machine.config.limits.nonsensePerSecond + 1);
		expect(node!.events.length - before).toBeLessThanOrEqual(100);
		expect(node!.machine.refusedSources(2)).toEqual([
			{ host: INJECTOR_ADDRESS.host, refused: 5_000 },
			{ host: member!.address.host, refused: 5_000 },
		]);
		world.run(10_000);
		expect(world.complete).toBe(true);
	});
});
