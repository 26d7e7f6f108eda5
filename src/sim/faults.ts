// Applies a fault history to a simulated cluster: starts the hosts and schedules each fault.

import { type Address, type Random, seededRandom, utf8, xxHash32 } from '../base/index.ts';
import type { Cluster, HostOptions } from './cluster.ts';
import { pauseRegularly, regionsRule } from './conditions.ts';
import { type Fault, hostName, type Return, SEED_HOSTS } from './history.ts';
import type { SimHost } from './host.ts';
import { CALM, type LinkRule } from './network.ts';
import type { Weather } from './weather.ts';

type Stop = Extract<Fault, { type: 'crash' | 'leave' }>;

interface FaultsOptions {
	readonly weather: Weather;
	readonly history: readonly Fault[];
	readonly seed: number;
	readonly durationMs: number;
}

export class Faults {
	readonly #cluster: Cluster;
	readonly #options: FaultsOptions;
	readonly #seeds: { readonly address: Address }[] = [];
	/** Leaves in progress, by command ID. */
	readonly #leaving = new Map<number, SimHost>();
	readonly #badLinks: (() => void)[] = [];

	constructor(cluster: Cluster, options: FaultsOptions) {
		this.#cluster = cluster;
		this.#options = options;
		cluster.observe({ settled: (_, id) => this.#left(id) });
	}

	/** Starts all hosts at once and schedules all faults. */
	begin(): void {
		const { nodes, badLinks, badLinkLoss, packetlessLinks, streamlessLinks, refusingLinks = 0 } = this.#options.weather;
		this.#cluster.network.weather = this.#options.weather.link;
		this.#imposeOnShare(badLinks, 'bad', { packetLoss: badLinkLoss, streams: true });
		this.#imposeOnShare(packetlessLinks, 'packetless', { packetLoss: 1, streams: true });
		this.#imposeOnShare(streamlessLinks, 'streamless', { packetLoss: 0, streams: false });
		this.#imposeOnShare(refusingLinks, 'refusing', { packetLoss: 0, streams: false, refuses: true });
		const { regionRttMs } = this.#options.weather;
		if (regionRttMs)
			this.#badLinks.push(this.#cluster.network.impose(regionsRule(regionRttMs, this.#randomFor('regions'))));
		const hosts = Array.from({ length: nodes }, (_, i) => this.#add(hostName(i)));
		this.#seeds.push(...hosts.slice(0, SEED_HOSTS));
		for (const host of hosts) this.#cluster.discover(host, this.#seeds);
		for (const fault of this.#options.history) this.#cluster.time.at(fault.at, () => this.#perform(fault));
	}

	/** Restores a fault-free network. All faults in the history must have ended. */
	heal(): void {
		this.#cluster.network.weather = CALM;
		for (const end of this.#badLinks) end();
	}

	#perform(fault: Fault): void {
		const cluster = this.#cluster;
		switch (fault.type) {
			case 'partition':
				this.#impose(fault, partitionRule(fault, cluster));
				break;
			case 'cut':
				this.#impose(fault, cutRule(fault));
				break;
			case 'stall':
				this.#with(fault.host, (host) => cluster.stall(host, fault.forMs));
				break;
			case 'slow':
				this.#with(fault.host, (host) => {
					host.costMs = fault.costMs;
					cluster.time.after(fault.forMs, () => {
						host.costMs = 0;
					});
				});
				break;
			case 'crash':
				this.#with(fault.host, (host) => {
					cluster.kill(host, fault.machine ? 'machine' : 'process');
					this.#planReturn(fault, host);
				});
				break;
			case 'leave':
				this.#with(fault.host, (host) => {
					this.#leaving.set(cluster.ask(host, { type: 'leave' }), host);
					this.#planReturn(fault, host);
				});
				break;
			case 'join':
				for (const name of fault.hosts) this.#start(name);
				break;
			case 'tags':
				this.#with(fault.host, (host) => cluster.ask(host, { type: 'set-tags', tags: fault.tags }));
				break;
			default:
				fault satisfies never;
		}
	}

	#with(name: string, act: (host: SimHost) => void): void {
		const host = this.#cluster.hosts.get(name);
		if (host) act(host);
	}

	#planReturn({ host: name, back }: Stop, host: SimHost): void {
		if (!back) return;
		this.#cluster.time.after(back.afterMs, () => {
			// Kill the old process in case it is still leaving.
			this.#cluster.kill(host);
			this.#start(back.name ?? name, back, host.address);
		});
	}

	#left(id: number): void {
		const host = this.#leaving.get(id);
		if (!host) return;
		this.#leaving.delete(id);
		this.#cluster.time.after(0, () => this.#cluster.kill(host));
	}

	#start(name: string, back?: Return, address?: Address): void {
		const cluster = this.#cluster;
		if (cluster.hosts.has(name) || (address && !back?.moves && cluster.hostAt(address))) return;
		cluster.discover(this.#add(name, back?.moves ? undefined : address), this.#seeds);
	}

	#add(name: string, address?: Address): SimHost {
		const host = this.#cluster.add(name, { ...this.#traits(name), ...(address && { address }) });
		const { pauseMs = 0 } = this.#options.weather;
		if (pauseMs >= 1)
			pauseRegularly(this.#cluster, host, pauseMs, this.#randomFor(`pauses ${name}`), this.#options.durationMs);
		return host;
	}

	/** Derives a host's options from its name and the seed only, so that shrinking a run does not change them. */
	#traits(name: string): HostOptions {
		const { clockSkew, foreign, nodes, streams, proxies = 0 } = this.#options.weather;
		const index = /^n\d+$/.test(name) ? Number(name.slice(1)) : -1;
		return {
			clockRate: 1 + clockSkew * (2 * this.#shareOf(`clock ${name}`) - 1),
			streams,
			extensions: index < nodes - foreign,
			...(this.#shareOf(`proxy ${name}`) < proxies && {
				proxy: this.#shareOf(`mute ${name}`) < 0.5 ? 'mute' : 'closes',
			}),
		};
	}

	#impose({ forMs, resets }: Extract<Fault, { type: 'partition' | 'cut' }>, rule: LinkRule): void {
		if (resets) this.#cluster.resetStreams(rule.applies);
		const end = this.#cluster.network.impose(rule);
		this.#cluster.time.after(forMs, end);
	}

	#imposeOnShare(share: number, kind: string, effect: Omit<LinkRule, 'applies'>): void {
		if (share === 0) return;
		const chosen = new Map<string, Map<string, boolean>>();
		const applies: LinkRule['applies'] = (from, to) => {
			const links = chosen.get(from.name) ?? new Map<string, boolean>();
			if (links.size === 0) chosen.set(from.name, links);
			const known = links.get(to.name);
			if (known !== undefined) return known;
			const isChosen = this.#shareOf(`${kind} ${from.name} ${to.name}`) < share;
			links.set(to.name, isChosen);
			return isChosen;
		};
		this.#badLinks.push(this.#cluster.network.impose({ ...effect, applies }));
	}

	#randomFor(text: string): Random {
		return seededRandom(xxHash32(utf8(text), this.#options.seed));
	}

	/** A number in [0, 1) that depends on the text and the seed alone. */
	#shareOf(text: string): number {
		return xxHash32(utf8(text), this.#options.seed) / 0x1_0000_0000;
	}
}

function partitionRule(
	{ at, side, flapMs, refuses }: Extract<Fault, { type: 'partition' }>,
	cluster: Cluster,
): LinkRule {
	const inside = new Set(side);
	const isOn = (): boolean => flapMs === 0 || Math.floor((cluster.now - at) / flapMs) % 2 === 0;
	return {
		applies: (from, to) => inside.has(from.name) !== inside.has(to.name) && isOn(),
		packetLoss: 1,
		streams: false,
		refuses,
	};
}

function cutRule(fault: Extract<Fault, { type: 'cut' }>): LinkRule {
	const { loss = 1, streamsOnly, refuses } = fault;
	return {
		applies: (from, to) => isEnd(from, fault.from) && isEnd(to, fault.to),
		packetLoss: streamsOnly ? 0 : loss,
		streamLoss: loss < 1 ? loss : 0,
		streams: loss < 1 && !refuses,
		refuses,
	};
}

function isEnd(host: SimHost, name: string | undefined): boolean {
	return name === undefined || host.name === name;
}
