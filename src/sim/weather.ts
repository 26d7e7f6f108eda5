// Fault profiles (`Weather`): the rate of each kind of fault, with presets and a random generator.

import { type Random, randomBelow } from '../base/index.ts';
import { CALM, type LinkWeather } from './network.ts';

/** A fault profile: which faults occur in a run, and how often. Rates are events per minute; 0 disables a fault. */
export interface Weather {
	/** The initial number of hosts. */
	readonly nodes: number;
	/** The conditions on all links during the fault phase. */
	readonly link: LinkWeather;
	/** Whether hosts use streams (TCP) at all. */
	readonly streams: boolean;
	/** Fraction of directed links, 0 to 1, whose loss rate is `badLinkLoss`. */
	readonly badLinks: number;
	readonly badLinkLoss: number;
	/** Fraction of links, 0 to 1, that block UDP but allow TCP. */
	readonly packetlessLinks: number;
	/** Fraction of links, 0 to 1, that block TCP but allow UDP. */
	readonly streamlessLinks: number;
	/** Maximum relative deviation of a host's clock rate, 0 to 1. */
	readonly clockSkew: number;
	/** Number of hosts that act as memberlist peers, without the protocol extensions. */
	readonly foreign: number;
	/** Partitions per minute. */
	readonly partitions: number;
	/** One-way partitions per minute: between two hosts, or of all traffic to or from one host. */
	readonly cuts: number;
	/** Process stalls per minute, each lasting up to `stallMs`. */
	readonly stalls: number;
	readonly stallMs: number;
	/** Slow periods per minute, in which a process takes up to `slowMs` per input. */
	readonly slowness: number;
	readonly slowMs: number;
	readonly crashes: number;
	/** Fraction of stopped hosts that restart, 0 to 1. */
	readonly restarts: number;
	readonly leaves: number;
	/** 1 for one rolling restart of all hosts during the run, otherwise 0. */
	readonly rollingRestart: number;
	/** Number of hosts that join simultaneously, once per run. */
	readonly burstJoin: number;
	readonly tagUpdates: number;
	/** Maximum duration of two-way and one-way partitions. */
	readonly cutMs: number;
	/** Fraction of partitions, 0 to 1, in which a firewall refuses TCP connections. Default 0. */
	readonly refusals?: number;
	/** Fraction of links, 0 to 1, that always refuse TCP but allow UDP. Default 0. */
	readonly refusingLinks?: number;
	/** TCP-only outages of a host per minute, such as a full accept queue or a closed port. Default 0. */
	readonly streamCuts?: number;
	/** Fraction of crashes, 0 to 1, in which the whole machine fails, so that connections time out. Default 0. */
	readonly machineCrashes?: number;
	/** Fraction of hosts, 0 to 1, behind a proxy that accepts connections even while the host is down. Default 0. */
	readonly proxies?: number;
	/** Has no effect. Stored scenario files contain it. */
	readonly messages?: number;
	/** Spreads the hosts over three regions with this additional round trip, plus up to 20 % jitter. Default 0. */
	readonly regionRttMs?: number;
	/** Every host pauses for this long at random intervals, for a tenth of the time. Default 0. */
	readonly pauseMs?: number;
	/** Fraction of partitions and TCP-only outages, 0 to 1, that also reset the open connections. Default 0. */
	readonly resets?: number;
	/** Resets of the open connections of one host or all per minute, without an outage. Default 0. */
	readonly streamResets?: number;
	/** Fraction of hosts, 0 to 1, whose processes are killed at the same instant, once per run. Default 0. */
	readonly massCrash?: number;
	/** One host loses this fraction of its traffic, 0 to 1, for a part of the run. Default 0. */
	readonly hostLoss?: number;
}

const LAN: Weather = {
	nodes: 16,
	link: CALM,
	streams: true,
	badLinks: 0,
	badLinkLoss: 0,
	packetlessLinks: 0,
	streamlessLinks: 0,
	clockSkew: 0,
	foreign: 0,
	partitions: 0,
	cuts: 0,
	stalls: 0,
	stallMs: 0,
	slowness: 0,
	slowMs: 0,
	crashes: 0,
	restarts: 0,
	leaves: 0,
	rollingRestart: 0,
	burstJoin: 0,
	tagUpdates: 0,
	cutMs: 0,
	refusals: 0,
	refusingLinks: 0,
	streamCuts: 0,
	machineCrashes: 0,
	proxies: 0,
	messages: 0,
	regionRttMs: 0,
	pauseMs: 0,
	resets: 0,
	streamResets: 0,
	massCrash: 0,
	hostLoss: 0,
};

/** The name of a preset fault profile in {@link WEATHERS}. */
export type WeatherName = 'calm' | 'lan' | 'cloud' | 'storm';

/** The preset fault profiles, from `calm` (no faults) to `storm`. */
export const WEATHERS: Readonly<Record<WeatherName, Weather>> = {
	calm: LAN,
	lan: { ...LAN, link: { ...CALM, loss: 0.001 }, crashes: 1, restarts: 0.5, tagUpdates: 4 },
	cloud: {
		...LAN,
		link: { ...CALM, loss: 0.01, delayMs: 1, jitterMs: 4, duplication: 0.001, reorder: 0.01 },
		clockSkew: 0.001,
		stalls: 2,
		stallMs: 2_000,
		crashes: 2,
		restarts: 0.8,
		leaves: 1,
		tagUpdates: 4,
	},
	storm: {
		...LAN,
		link: {
			...CALM,
			loss: 0.03,
			burstStart: 0.001,
			burstLoss: 0.6,
			delayMs: 5,
			jitterMs: 10,
			duplication: 0.004,
			reorder: 0.05,
		},
		badLinks: 0.02,
		badLinkLoss: 0.5,
		clockSkew: 0.01,
		partitions: 2,
		cuts: 2,
		cutMs: 20_000,
		stalls: 4,
		stallMs: 9_000,
		slowness: 1,
		slowMs: 5,
		crashes: 4,
		restarts: 0.7,
		leaves: 2,
		tagUpdates: 6,
	},
};

/**
 * Generates a random fault profile for 2 to `maxNodes` hosts. Each kind of fault is disabled in about half of the
 * profiles (swarm testing). One profile in four is made mild, so that the strictest guarantees are tested often.
 */
export function drawWeather(random: Random, maxNodes = 64): Weather {
	const maybe = (draw: () => number): number => (randomBelow(random, 2) === 0 ? 0 : draw());
	const within = (low: number, high: number): number => low + (high - low) * (random.uint32() / 0x1_0000_0000);
	const whole = (low: number, high: number): number => low + randomBelow(random, high - low + 1);
	// Favour small clusters (10 of 16 runs), which are cheap and have special cases. One run in 16 is large.
	const size = randomBelow(random, 16);
	const max = size < 10 ? whole(2, 8) : size < 15 ? whole(9, 20) : whole(21, Math.max(21, maxNodes));
	const nodes = Math.min(maxNodes, max);
	const streams = randomBelow(random, 3) > 0;
	const drawn: Weather = {
		nodes,
		link: drawLink(maybe, within),
		streams,
		badLinks: maybe(() => within(0, 0.2)),
		badLinkLoss: within(0.1, 1),
		packetlessLinks: streams ? maybe(() => maybe(() => within(0, 0.1))) : 0,
		streamlessLinks: maybe(() => within(0, 0.5)),
		clockSkew: maybe(() => within(0, 0.05)),
		foreign: streams ? maybe(() => maybe(() => whole(1, Math.ceil(nodes / 3)))) : 0,
		partitions: maybe(() => within(0, 6)),
		cuts: maybe(() => within(0, 6)),
		cutMs: within(500, 30_000),
		stalls: maybe(() => within(0, 10)),
		stallMs: within(100, 15_000),
		slowness: maybe(() => within(0, 4)),
		slowMs: within(1, 40),
		crashes: maybe(() => within(0, 10)),
		restarts: within(0, 1),
		leaves: maybe(() => within(0, 6)),
		rollingRestart: maybe(() => maybe(() => 1)),
		burstJoin: maybe(() => whole(1, Math.ceil(nodes / 2))),
		tagUpdates: maybe(() => within(0, 20)),
		refusals: maybe(() => within(0, 1)),
		refusingLinks: streams ? maybe(() => maybe(() => within(0, 1))) : 0,
		streamCuts: streams ? maybe(() => within(0, 4)) : 0,
		machineCrashes: maybe(() => within(0, 1)),
		proxies: streams ? maybe(() => maybe(() => within(0, 1))) : 0,
	};
	const weather = randomBelow(random, 4) === 0 ? toMild(drawn) : drawn;
	const seldom = (low: number, high: number): number => (randomBelow(random, 6) === 0 ? whole(low, high) : 0);
	return {
		...weather,
		// Without this draw, the values below would change for every seed.
		messages: maybe(() => within(1, 20)),
		regionRttMs: seldom(20, 300),
		pauseMs: seldom(50, 500),
		resets: streams ? seldom(30, 100) / 100 : 0,
		streamResets: streams ? seldom(2, 12) : 0,
		massCrash: seldom(20, 50) / 100,
		hostLoss: seldom(30, 80) / 100,
	};
}

/**
 * Reduces a profile until false deaths are not allowed (see `Guarantees`), and scales faults of single hosts to a
 * quarter. Refused connections stay enabled, because they alone must never cause a death.
 */
function toMild({ link, ...weather }: Weather): Weather {
	return {
		...weather,
		link: {
			...link,
			loss: Math.min(link.loss, 0.05),
			burstStart: 0,
			delayMs: link.delayMs / 4,
			jitterMs: link.jitterMs / 4,
			reorderMs: link.reorderMs / 4,
			mtuBytes: CALM.mtuBytes,
		},
		badLinks: 0,
		packetlessLinks: 0,
		foreign: 0,
		partitions: 0,
		cuts: weather.cuts / 4,
		streamCuts: (weather.streamCuts ?? 0) / 4,
		stallMs: weather.stallMs / 4,
		slowness: weather.slowness / 4,
	};
}

function drawLink(maybe: (draw: () => number) => number, within: (low: number, high: number) => number): LinkWeather {
	return {
		loss: maybe(() => maybe(() => within(0, 0.3)) || within(0, 0.05)),
		burstStart: maybe(() => within(0, 0.01)),
		burstLoss: within(0.2, 1),
		burstPackets: within(2, 50),
		delayMs: within(0.1, 20),
		jitterMs: maybe(() => within(0, 20)),
		reorder: maybe(() => within(0, 0.2)),
		reorderMs: within(1, 50),
		duplication: maybe(() => within(0, 0.2)),
		mtuBytes: maybe(() => maybe(() => within(576, 1_399))) || CALM.mtuBytes,
	};
}
