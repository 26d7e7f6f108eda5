// Delegate state is exchanged on join and periodically, up to memberlist's size limit.
import { describe, expect, it } from 'vitest';
import type { Delegate } from '../../src/swim/index.ts';
import { casesOfSuite } from '../support/slow.ts';
import { type Host, MachineWorld } from '../support/world.ts';

const MIB = 2 ** 20;

interface Stateful {
	readonly host: Host;
	/** Lengths of the states that it received. */
	readonly received: number[];
}

function stateful(world: MachineWorld, name: string, bytes: number): Stateful {
	const received: number[] = [];
	const delegate: Delegate = {
		localState: () => new Uint8Array(bytes),
		remoteState: (state) => received.push(state.length),
	};
	return { host: world.add(name, { streams: true, delegate }), received };
}

describe('the state of a delegate', () => {
	it.each(casesOfSuite([10, 19 * MIB]))(
		'of %i bytes reaches both sides of a join between longbow-mesh nodes',
		(bytes) => {
			const world = new MachineWorld();
			const first = stateful(world, 'a', bytes);
			const second = stateful(world, 'b', bytes);
			world.discover(second.host, [first.host]);
			world.until(() => first.received.length > 0 && second.received.length > 0, 3_000, 'both states');
			expect([...first.received, ...second.received].every((length) => length === bytes)).toBe(true);
			expect(world.complete).toBe(true);
		},
	);

	it('is exchanged again every pushPullIntervalMs', () => {
		const world = new MachineWorld({ pushPullIntervalMs: 1_000 });
		const [first, second] = [stateful(world, 'a', 10), stateful(world, 'b', 10)];
		world.discover(second.host, [first.host]);
		world.run(10_000);
		expect(first.received.length).toBeGreaterThan(10);
	});

	it('is omitted when it exceeds the size limit, and the join still succeeds', () => {
		const world = new MachineWorld();
		const first = stateful(world, 'a', 10);
		const second = stateful(world, 'b', 20 * MIB + 1);
		world.discover(second.host, [first.host]);
		world.until(() => second.received.length > 0, 3_000, 'the state of the first');
		expect(first.received).toEqual([]);
		expect(second.host.events).toContainEqual(
			expect.objectContaining({
				type: 'rejected',
				code: 'too-large',
				detail: expect.stringContaining('20971521 bytes'),
			}),
		);
		expect(world.complete).toBe(true);
	});
});
