// Views converge on networks that silently drop long packets.

import { describe, expect, it } from 'vitest';
import { casesOfSuite } from '../support/slow.ts';
import { type Host, MachineWorld } from '../support/world.ts';

const tags = { padding: 'x'.repeat(230) };

function agree(hosts: readonly Host[]): boolean {
	return new Set(hosts.map(({ machine }) => machine.digest.a)).size === 1;
}

/** Changes the tags of all hosts while the gossip about it cannot reach the last one. */
function missUpdates(world: MachineWorld, hosts: readonly Host[]): void {
	const { name } = hosts.at(-1)!;
	world.passes = (_from, to) => to !== name;
	for (const host of hosts) world.setTags(host, { ...tags, at: `${world.now}` });
	world.run(3_000);
	world.passes = () => true;
	expect(agree(hosts)).toBe(false);
}

describe.each([
	['in both directions', () => true],
	['towards one node', (_from: string, to: string) => to === 'n11'],
	['from one node', (from: string) => from === 'n11'],
])('with long packets dropped %s', (_, isNarrow) => {
	it.each(
		casesOfSuite([
			[1_232, true],
			[1_232, false],
			[1_100, false],
			[548, true],
		]),
	)('nodes join and repair missed updates (%i bytes pass, streams: %s)', (mtuBytes, streams) => {
		const world = new MachineWorld({ streams, tags });
		world.sim.network.impose({ applies: (from, to) => isNarrow(from.name, to.name), packetLoss: 0, streams, mtuBytes });
		const hosts = world.cluster(12);
		world.until(() => world.complete && agree(hosts), 10_000, 'the join');
		missUpdates(world, hosts);
		world.until(() => world.complete && agree(hosts), 10_000, 'the repair');
	});
});

it('a node shortens its gossip too, and returns to long packets when they pass again', () => {
	const world = new MachineWorld({ streams: false, tags });
	const end = world.sim.network.impose({ applies: () => true, packetLoss: 0, streams: false, mtuBytes: 1_232 });
	const hosts = world.cluster(6);
	const longest = (): number => {
		world.recording = true;
		missUpdates(world, hosts);
		world.run(10_000);
		return Math.max(...world.sent.filter(({ from }) => from !== hosts[0]).map(({ bytes }) => bytes.length));
	};
	world.run(5_000);
	expect(longest()).toBeLessThanOrEqual(1_100);
	end();
	world.run(60_000);
	expect(longest()).toBeGreaterThan(1_232);
});
