// Checks the ablation benchmark: each source edit still applies, and disables exactly one safeguard against false
// deaths.
import { describe, expect, it } from 'vitest';
import { hostName, type LinkRule, type SimHost } from '../../src/sim/index.ts';
import type { MeshEvent } from '../../src/swim/index.ts';
import { messagesOf } from '../support/injector.ts';
import { casesOfSuite, IS_SLOW_SUITE } from '../support/slow.ts';
import { clusterWith } from '../support/without.ts';
import { editsOf, PARTS, type PartName, VARIANTS } from '../support/without-list.ts';

type ClusterClass = Awaited<ReturnType<typeof clusterWith>>;
type StateEvent = Extract<MeshEvent, { type: 'state' }>;

/** Events and packets recorded during a run. */
interface Seen {
	readonly events: { readonly host: SimHost; readonly event: MeshEvent; readonly at: number }[];
	readonly packets: { readonly from: SimHost; readonly types: readonly string[]; readonly at: number }[];
}

const PERIOD_MS = 200;

/** A converged cluster, shortly after its first probes. */
function acquainted(
	Cluster: ClusterClass,
	count: number,
): Seen & {
	readonly cluster: InstanceType<ClusterClass>;
	readonly hosts: readonly SimHost[];
} {
	const cluster = new Cluster({ seed: 1, host: { streams: false, suspicionTimeoutMs: 'auto' } });
	const seen: Seen = { events: [], packets: [] };
	cluster.observe({
		event: (host, event, at) => seen.events.push({ host, event, at }),
		packet: (from, _to, bytes, at) => {
			seen.packets.push({ from, types: messagesOf(bytes).map(({ type }) => type), at });
		},
	});
	const hosts = cluster.addAcquainted(Array.from({ length: count }, (_, i) => hostName(i)));
	cluster.run(1_000);
	return { cluster, hosts, ...seen };
}

/** Drops all incoming traffic of the host. */
function dropIncoming(name: string): LinkRule {
	return { applies: (_from, to) => to.name === name, packetLoss: 1, streams: false };
}

function suspicions({ events }: Seen): (StateEvent & { readonly by: string })[] {
	return events.flatMap(({ host, event }) =>
		event.type === 'state' && event.to === 'suspect' ? [{ ...event, by: host.name }] : [],
	);
}

/** For each safeguard, a short run that detects whether it is enabled, independently of the others. */
const IS_ENABLED: Readonly<Record<PartName, (Cluster: ClusterClass) => boolean>> = {
	awareness: (Cluster) => {
		const { cluster, hosts } = acquainted(Cluster, 8);
		cluster.network.impose(dropIncoming('n1'));
		cluster.run(2_000);
		return hosts[1]!.machine.health > 0;
	},
	'dynamic suspicion': (Cluster) => {
		const run = acquainted(Cluster, 8);
		run.cluster.kill(run.hosts[1]!);
		run.cluster.run(3_000);
		const { at, deadAt } = suspicions(run)[0]!;
		// 4 × period for eight members, and six times that for an unconfirmed suspicion.
		expect([4 * PERIOD_MS, 24 * PERIOD_MS]).toContain(Math.round(deadAt! - at));
		return deadAt! - at > 5 * PERIOD_MS;
	},
	buddy: (Cluster) => {
		const run = acquainted(Cluster, 2);
		run.cluster.kill(run.hosts[1]!);
		run.cluster.run(700);
		expect(suspicions(run)).toHaveLength(1);
		// Gossip appends a suspicion after the ping; the buddy system puts it before the ping.
		return run.packets.some(({ types }) => types[0] === 'suspect' && types[1] === 'ping');
	},
	X4: (Cluster) => {
		// In a larger cluster, a roll call would stop its accusations.
		const { cluster, hosts } = acquainted(Cluster, 6);
		cluster.network.impose(dropIncoming('n1'));
		cluster.run(4_000);
		return hosts.some(({ machine }) => (machine.counters.rejected['accuser-not-alive'] ?? 0) > 0);
	},
	repetition: (Cluster) => {
		const { cluster, hosts, events } = acquainted(Cluster, 8);
		const { machine } = hosts[1]!;
		const refuted = (): boolean => events.some(({ host, event }) => host.name === 'n1' && event.type === 'refuted');
		// Isolate the node long enough for mutual suspicions, but not for a death.
		const heal = cluster.network.impose({
			applies: (from, to) => (from.name === 'n1') !== (to.name === 'n1'),
			packetLoss: 1,
			streams: false,
		});
		cluster.run(700);
		heal();
		expect(cluster.runUntil(refuted, 1_000)).toBeDefined();
		const open = machine.members().flatMap(({ name, state }) => (state === 'suspect' ? [machine.deadAt(name)!] : []));
		expect(open.length).toBeGreaterThan(0);
		const fresh = [4 * PERIOD_MS, 24 * PERIOD_MS].map((termMs) => Math.round(cluster.now + termMs));
		return open.every((deadAt) => fresh.includes(Math.round(deadAt)));
	},
	X8: (Cluster) => {
		const { cluster, hosts, packets } = acquainted(Cluster, 8);
		cluster.kill(hosts[1]!);
		cluster.run(2_000);
		const asked = packets.find(({ types }) => types.includes('indirectPing'))!;
		const nack = packets.find(({ types }) => types.includes('nackResp'))!;
		return nack.at - asked.at < PERIOD_MS / 2;
	},
	X9: (Cluster) => {
		const run = acquainted(Cluster, 8);
		// Stall the node right after it asks helpers: their acks stay queued until long after the probe deadline.
		const heal = run.cluster.network.impose(dropIncoming('n1'));
		const pinged = (): boolean => {
			const last = run.packets.at(-1)!;
			return last.from === run.hosts[1] && last.types.includes('indirectPing');
		};
		expect(run.cluster.runUntil(pinged, 1_000)).toBeDefined();
		heal();
		run.cluster.stall(run.hosts[1]!, 2_000);
		run.cluster.run(2_100);
		return !suspicions(run).some(({ by }) => by === 'n1');
	},
	X15: (Cluster) => {
		const run = acquainted(Cluster, 2);
		run.cluster.kill(run.hosts[1]!);
		run.cluster.run(700);
		const verdictAt = suspicions(run)[0]!.at;
		const pings = run.packets.filter(({ types, at }) => types.includes('ping') && at < verdictAt);
		return pings.filter(({ at }) => at >= verdictAt - PERIOD_MS).length > 1;
	},
	X16: (Cluster) => {
		const nodes = 32;
		const run = acquainted(Cluster, nodes);
		const asked: number[] = [];
		const victim = run.hosts[1]!;
		run.cluster.observe({
			packet: (_from, { host }, _bytes, at) => {
				if (host === victim.address.host) asked.push(at);
			},
		});
		run.cluster.kill(victim);
		const isDead = (): boolean => run.events.some(({ event }) => event.type === 'state' && event.to === 'dead');
		expect(run.cluster.runUntil(isDead, 20_000)).toBeDefined();
		return asked.filter((at) => at > run.cluster.now - PERIOD_MS * 1.5).length > nodes;
	},
};

describe('ablation variants', () => {
	it.each(casesOfSuite(VARIANTS))('$name: only the named safeguards are disabled', async (variant) => {
		const Cluster = await clusterWith(editsOf(variant));
		const gone = variant.without.map(({ name }) => name);
		for (const { name } of PARTS) expect(IS_ENABLED[name](Cluster), name).toBe(!gone.includes(name));
	});

	if (IS_SLOW_SUITE) {
		it('with repetition, a node resends an unconfirmed suspicion to the suspect', async () => {
			const suspicionsSent = async (variant: string): Promise<number> => {
				const run = acquainted(await clusterWith(editsOf(VARIANTS.find(({ name }) => name === variant)!)), 8);
				run.cluster.network.impose(dropIncoming('n1'));
				run.cluster.run(4_000);
				return run.packets.filter(({ from, types }) => from.name === 'n1' && types[0] === 'suspect').length;
			};
			expect(await suspicionsSent('all on')).toBeGreaterThan(await suspicionsSent('without repetition'));
		});
	}

	it('throw if their search text is no longer in the source', async () => {
		const gone = { find: 'no such text', replace: '' };
		await expect(clusterWith([gone])).rejects.toThrow('src has 0 times: no such text');
	});
});
