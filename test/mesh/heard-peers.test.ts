// Which peers the state machine reports as heard from. A node chooses its network by them.

import { expect, it } from 'vitest';
import { internalsOf, type Mesh } from '../../src/mesh/index.ts';
import type { Memberlist } from '../../src/swim/index.ts';
import { runCluster } from '../../src/testing/index.ts';

/** No probe of such a node falls into a test. */
const RARE_PROBES = { protocolPeriodMs: 60_000, suspicionTimeoutMs: 300_000 };
const LINKS = [
	['UDP', { tcp: false }],
	['TCP', { loss: 1 }],
] as const;

function heardBy(mesh: Mesh): Set<string> {
	const hosts = new Set<string>();
	const machine = internalsOf(mesh).machine as Memberlist;
	machine.observer.onHeard = ({ host }) => void hosts.add(host);
	return hosts;
}

it.each(LINKS)('a node hears from a seed that it joins over %s', (_, network) =>
	runCluster({ network }, async (cluster) => {
		const seed = await cluster.start({ name: 'a', ...RARE_PROBES });
		const node = await cluster.start({ name: 'b', seeds: [], ...RARE_PROBES });
		const heard = heardBy(node);
		await node.join([seed.address.host]);
		expect([...heard]).toEqual([seed.address.host]);
	}),
);

it('a seed hears from a node that joins it over TCP', () =>
	runCluster({ network: { loss: 1 } }, async (cluster) => {
		const seed = await cluster.start({ name: 'a', ...RARE_PROBES });
		const heard = heardBy(seed);
		const node = await cluster.start({ name: 'b', ...RARE_PROBES });
		await cluster.until(() => seed.members.length === 2);
		expect([...heard]).toEqual([node.address.host]);
	}));

it('a seed does not hear from the source of a join over TCP that no member advertises', () =>
	runCluster({ network: { loss: 1 } }, async (cluster) => {
		const seed = await cluster.start({ name: 'a', ...RARE_PROBES });
		const heard = heardBy(seed);
		await cluster.start({ name: 'b', ip: '10.0.0.2', advertise: '10.9.9.9', ...RARE_PROBES });
		await cluster.until(() => seed.members.length === 2);
		expect([...heard]).toEqual([]);
	}));

it('a node has heard from its seed by the time that it lists it', () =>
	runCluster({}, async (cluster) => {
		const seed = await cluster.start({ name: 'a', ...RARE_PROBES });
		const node = await cluster.start({ name: 'b', ...RARE_PROBES });
		const heard = heardBy(node);
		await cluster.until(() => node.members.length === 2);
		expect([...heard]).toEqual([seed.address.host]);
	}));

it.each(LINKS)('a node hears from a member that answers its probe over %s, but not through a helper', (_, link) =>
	runCluster({}, async (cluster) => {
		const node = await cluster.start({ name: 'a' });
		const reachable = await cluster.start({ name: 'b', ...RARE_PROBES });
		await cluster.start({ name: 'c', ...RARE_PROBES });
		await cluster.sleep(10_000);
		cluster.link('a', 'b', link);
		cluster.partition('a', 'c');
		await cluster.sleep(100);
		const heard = heardBy(node);
		await cluster.sleep(1_000);
		expect([...heard]).toEqual([reachable.address.host]);
	}),
);
