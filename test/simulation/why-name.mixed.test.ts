// `why` about a name that appears at a second address: a restart there, or two processes.

import { describe, expect, it } from 'vitest';
import { followStatus } from '../support/sim-status.ts';
import { slowIt } from '../support/slow.ts';
import { bench } from '../support/why-bench.ts';
import { expectExamples, recordedWhy } from '../support/why-examples.ts';
import { MachineWorld } from '../support/world.ts';

describe('why, about a name at two addresses', () => {
	it.each([
		['soon', 300],
		['after its death', 8_000],
	])('reports a restart and a move when a member restarts on another port %s', (_when, pauseMs) => {
		const rig = bench(5);
		const { host } = rig.hosts[4]!.address;
		rig.world.run(10_000);
		rig.world.kill(rig.hosts[4]!);
		rig.world.run(pauseMs);
		const later = rig.world.add('n4', { address: { host, port: 7947 } });
		rig.world.discover(later, [rig.hosts[0]!]);
		rig.world.until(() => rig.hosts[0]!.machine.member('n4')?.address.port === 7947, 30_000, 'the new address');
		rig.world.until(() => rig.hosts[0]!.machine.member('n4')?.state === 'alive', 30_000, 'it lives');
		const { likely, next } = rig.why(0, 4);
		expect(likely.text).toMatch(
			new RegExp(`^(It|Likely it) restarted at \\S+Z and moved from ${host}:7946 to ${host}:7947\\.$`),
		);
		expect(next.filter(({ command }) => command.includes('LONGBOW_NODE_ID'))).toEqual([]);
	});

	it('reports the move if the new address arrives before the refutation of the death', () => {
		const world = new MachineWorld({ streams: true });
		const source = followStatus(world);
		const observer = world.add('a');
		world.run(1_000);
		const former = world.add('b');
		world.discover(former, [observer]);
		world.run(400);
		world.kill(former);
		// Both processes start within one second, so they have the same incarnation.
		world.run(550);
		world.discover(world.add('b', { address: { ...former.address, port: 7947 } }), [observer]);
		world.run(200);
		expect(observer.events).toContainEqual(
			expect.objectContaining({ type: 'update', member: expect.objectContaining({ state: 'dead' }) }),
		);
		expect(recordedWhy(source(observer), 'b')!.likely.text).toMatch(
			/^It restarted at \S+ and moved from \S+:7946 to \S+:7947\.$/,
		);
	});

	slowIt('reports no name conflict when a memberlist peer restarts on another port', () => {
		const rig = bench(5, { streams: true }, (i) => ({ extensions: i !== 4 }));
		const { host } = rig.hosts[4]!.address;
		rig.world.kill(rig.hosts[4]!);
		const later = rig.world.add('n4', { address: { host, port: 7947 }, streams: true, extensions: false });
		rig.world.discover(later, [rig.hosts[0]!]);
		const claimed = () =>
			rig
				.source(rig.hosts[0]!)
				.evidence.about('n4')
				.some(({ type }) => type === 'conflict');
		rig.world.until(claimed, 30_000, 'the claim');
		const codes = new Set<string>();
		const accepted = () => rig.hosts[0]!.machine.member('n4')?.address.port === 7947;
		rig.world.until(
			() => {
				const { likely, next } = rig.why(0, 4);
				codes.add(likely.code);
				expect(next.filter(({ command }) => command.includes('LONGBOW_NODE_ID'))).toEqual([]);
				return accepted();
			},
			60_000,
			'the new address',
		);
		expect(codes).toContain('moved');
		expect(rig.why(0, 4).likely.text).toMatch(/ moved from \S+:7946 to \S+:7947\.$/);
	});

	it('reports a conflict on both processes that share a name, and both addresses on other nodes', () => {
		const rig = bench(5);
		const former = rig.hosts[4]!;
		rig.world.run(10_000);
		const later = rig.world.add('n4');
		rig.world.discover(later, [rig.hosts[0]!]);
		const at0 = (): string | undefined => rig.hosts[0]!.machine.member('n4')?.address.host;
		rig.world.until(() => at0() === later.address.host, 30_000, 'the later start wins');
		const sawConflict = ({ events }: typeof former): boolean => events.some(({ type }) => type === 'conflict');
		rig.world.until(() => sawConflict(former) && sawConflict(later), 30_000, 'the former gives way, and both know it');
		expect(rig.why(4, 4)).toMatchObject({
			likely: {
				code: 'self-name-lost',
				text: `This is the node that you are asking. Another process uses its name: ${later.address.host}:7946 started later. Other members ignore this node until the name is free.`,
			},
			next: [{ command: 'LONGBOW_NODE_ID' }],
		});
		expect(recordedWhy(rig.source(later), 'n4')?.likely).toMatchObject({
			code: 'self-name-shared',
			text: expect.stringContaining(`Another process at ${former.address.host}:7946 has its name too.`),
		});
		expect(rig.why(0, 4)).toMatchObject({
			likely: {
				code: 'moved',
				text: expect.stringMatching(
					new RegExp(
						`^Likely it restarted at \\S+Z and moved from ${former.address.host}:7946 to ${later.address.host}:7946\\.$`,
					),
				),
			},
			// Only a ping to the earlier address can distinguish a conflict from a restart.
			next: [{ command: 'longbow-mesh doctor --only peers' }],
		});
	});

	it('reports a conflict with both addresses when the name of a memberlist peer is claimed', () => {
		const rig = bench(5, { streams: true }, (i) => ({ extensions: i !== 4 }));
		const later = rig.world.add('n4', { streams: true, extensions: false });
		rig.world.discover(later, [rig.hosts[0]!]);
		rig.world.until(() => rig.why(0, 4).likely.code === 'name-conflict', 60_000, 'the conflict');
		const held = rig.hosts[4]!.address.host;
		expect(rig.why(0, 4).likely.text).toBe(
			`Two processes use its name: ${held}:7946, which this node accepts, and ${later.address.host}:7946.`,
		);
	});
});

it('the tests above produce the sample texts', () => expectExamples('Names and addresses'));
