// `why` reports the true cause in every view that has evidence, and claims no more than the evidence shows.

import { describe, expect, it } from 'vitest';
import { noMemberText, whyDocument } from '../../src/status/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import { Keyring } from '../../src/wire/index.ts';
import { type Bench, bench, untilState } from '../support/why-bench.ts';

const keyed = (byte: number) => ({ keyring: new Keyring([new Uint8Array(16).fill(byte)]) });
const oneHost = (i: number) => ({ address: { host: '10.0.0.1', port: 7946 + i } });

/** The conclusions of all other members about the last one, once it is dead. */
function conclusions(rig: Bench): string[] {
	const last = rig.hosts.length - 1;
	return rig.hosts.slice(0, last).map((_, i) => {
		untilState(rig, i, last, 'dead');
		return rig.why(i, last).likely.text;
	});
}

describe('why, about a dead member', () => {
	it.each([3, 8, 40])('reports an ended process in every view of %i members', (size) => {
		const rig = bench(size, {});
		rig.world.run(10_000);
		rig.world.kill(rig.hosts.at(-1)!);
		for (const text of conclusions(rig)) expect(text).toMatch(/^Likely its process has ended: /);
	});

	it('does not report an ended process for a failed host, even on a node that missed the suspicion', () => {
		const rig = bench(8, {});
		rig.world.stall(rig.hosts[0]!, 4_500);
		rig.world.sim.network.impose({
			applies: (from, to) => from.name === 'n7' || to.name === 'n7',
			packetLoss: 1,
			streams: false,
		});
		for (const text of conclusions(rig)) expect(text).not.toContain('has ended');
	});

	it('names the firewall too if connections are refused, but no watch has closed', () =>
		runCluster({ onWarning() {} }, async (cluster) => {
			const others = ['a', 'b', 'c'];
			for (const name of [...others, 'walled']) await cluster.start({ name });
			await cluster.sleep(20_000);
			cluster.link(others, 'walled', { loss: 1, tcp: 'refuse' });
			await cluster.sleep(10_000);
			for (const name of others)
				expect(whyDocument(cluster.node(name).status, 'walled')?.likely.text).toContain('or a firewall rejects');
		}));

	it('does not call a process stuck if a proxy closes its connections', () => {
		const rig = bench(4, {}, () => ({ proxy: 'closes' }));
		rig.world.kill(rig.hosts[3]!);
		for (const text of conclusions(rig)) expect(text).toMatch(/Likely its process has ended behind a proxy/);
	});

	it('does not take an accepted connection as proof that the process exists', () => {
		const rig = bench(4, {});
		rig.world.stall(rig.hosts[3]!, 60_000);
		for (const text of conclusions(rig)) expect(text).toMatch(/is stuck .* has ended behind a proxy/);
	});
});

describe('why, with rejected input', () => {
	it('attributes a wrong key to the right member of a shared host, in every view', () => {
		const rig = bench(5, { wire: keyed(1) }, oneHost);
		rig.world.kill(rig.hosts[4]!);
		rig.world.add('n4', { ...oneHost(4), wire: keyed(2) });
		for (const text of conclusions(rig)) expect(text).toContain('different keys');
		rig.world.kill(rig.hosts[3]!);
		untilState(rig, 0, 3, 'dead');
		expect(rig.why(0, 3).likely.code).toBe('process');
	});

	it('reports a wrong key after a graceful restart, but not once it is corrected', () => {
		const rig = bench(4, { wire: keyed(1) });
		const { world, hosts } = rig;
		const runWithKey = (byte: number): void => {
			const host = world.add('n3', { address: hosts[3]!.address, wire: keyed(byte) });
			world.discover(host, [hosts[0]!]);
			world.run(5_000);
			world.kill(host);
		};
		world.leave(hosts[3]!);
		world.run(3_000);
		world.kill(hosts[3]!);
		runWithKey(2);
		expect(rig.why(0, 3).likely.text).toMatch(/^It left at .* different keys/);
		expect(noMemberText(rig.source(hosts[0]!), 'new')).toMatch(/runs on 10.0.0.4, .* have different keys/);
		runWithKey(1);
		untilState(rig, 0, 3, 'dead');
		expect(rig.why(0, 3).likely.code).toBe('process');
	});
});

it('why reports a blocked path although earlier acks were slow', () => {
	const rig = bench(6);
	const applies = (from: { name: string }, to: { name: string }): boolean => from.name === 'n0' && to.name === 'n3';
	rig.world.sim.network.impose({ applies, packetLoss: 0, streams: true, delayMs: 120 });
	rig.world.run(10_000);
	expect(rig.why(0, 3).likely.code).toBe('slow-acks');
	rig.world.sim.network.impose({ applies, packetLoss: 1, streams: false });
	rig.world.run(10_000);
	expect(rig.why(0, 3).likely.code).toBe('path');
});

it('shows no old round-trip time for an ack that came through a helper', () => {
	const rig = bench(3);
	rig.world.passes = (from, to) => from !== 'n0' || to !== 'n1';
	rig.world.run(2_000);
	const [direct, ...later] = rig.why(0, 1).timeline.filter(({ kind }) => kind === 'ack');
	expect(direct?.text).toMatch(/ms$/);
	expect([...new Set(later.map(({ text }) => text))]).toEqual(['through a helper']);
});

it('explains the crash of a member that a helper had reached shortly before', () => {
	const rig = bench(3);
	rig.world.passes = (from, to) => from !== 'n0' || to !== 'n1';
	rig.world.run(2_000);
	rig.world.kill(rig.hosts[1]!);
	untilState(rig, 0, 1, 'dead');
	expect(rig.why(0, 1).likely.code).toBe('process');
});
