// The fault history of a run: a list of plain values, from which shrinking can remove entries.

import { type Random, randomBelow, shuffle } from '../base/index.ts';
import type { SimTime } from './time-queue.ts';
import type { Weather } from './weather.ts';

/** How a host restarts after a crash or leave. */
export interface Return {
	readonly afterMs: number;
	/** The new name. Defaults to the previous one. */
	readonly name?: string;
	/** Whether it restarts at a previously unused address. */
	readonly moves: boolean;
}

/**
 * A scheduled fault. `at` and `forMs` are simulated milliseconds. A fault has no effect on a host that is not running.
 * With `refuses`, a firewall refuses TCP connections immediately instead of dropping them silently. With `resets`, the
 * open ones are reset when the fault begins.
 */
export type Fault =
	/** Separates `side` from all other hosts. If `flapMs` is not 0, the partition toggles at that interval. */
	| {
			readonly type: 'partition';
			readonly at: SimTime;
			readonly forMs: number;
			readonly side: readonly string[];
			readonly flapMs: number;
			readonly refuses?: boolean;
			readonly resets?: boolean;
	  }
	/**
	 * A one-way partition. An omitted `from` or `to` means all hosts. With `streamsOnly`, only TCP is blocked, like a
	 * full accept queue or, with `refuses`, a closed port. With `loss`, only that share of the traffic is lost.
	 */
	| {
			readonly type: 'cut';
			readonly at: SimTime;
			readonly forMs: number;
			readonly from?: string;
			readonly to?: string;
			readonly refuses?: boolean;
			readonly resets?: boolean;
			readonly streamsOnly?: boolean;
			readonly loss?: number;
	  }
	/** Suspends the process for `forMs`. */
	| { readonly type: 'stall'; readonly at: SimTime; readonly forMs: number; readonly host: string }
	/** Makes the process spend `costMs` on each input. */
	| {
			readonly type: 'slow';
			readonly at: SimTime;
			readonly forMs: number;
			readonly host: string;
			readonly costMs: number;
	  }
	/** Kills the process. With `machine`, the whole machine fails, so connections time out instead of being refused. */
	| {
			readonly type: 'crash';
			readonly at: SimTime;
			readonly host: string;
			readonly machine?: boolean;
			readonly back?: Return;
	  }
	/** The process leaves gracefully and exits. */
	| { readonly type: 'leave'; readonly at: SimTime; readonly host: string; readonly back?: Return }
	/** Starts these hosts simultaneously. */
	| { readonly type: 'join'; readonly at: SimTime; readonly hosts: readonly string[] }
	| {
			readonly type: 'tags';
			readonly at: SimTime;
			readonly host: string;
			readonly tags: Readonly<Record<string, string>>;
	  };

/** The number of seed hosts. They always restart at the same address. */
export const SEED_HOSTS = 3;

/** Returns the name of the initial host with this index: `n0`, `n1` and so on. */
export function hostName(index: number): string {
	return `n${index}`;
}

/** Returns every host name in a run: initial hosts, later joiners and hosts that restart under a new name. */
export function hostNames({ nodes }: Weather, history: readonly Fault[]): Set<string> {
	const names = new Set(Array.from({ length: nodes }, (_, i) => hostName(i)));
	for (const fault of history) {
		if (fault.type === 'join') for (const name of fault.hosts) names.add(name);
		if ('back' in fault && fault.back?.name !== undefined) names.add(fault.back.name);
	}
	return names;
}

/** Generates random faults for a run. All of them end within `durationMs`. */
export function drawHistory(weather: Weather, random: Random, durationMs: number): Fault[] {
	const faults = new HistoryDraw(weather, random, durationMs).faults();
	return clipHistory(faults, durationMs);
}

/** Drops faults that start after `durationMs`, and shortens those that would outlast it. */
export function clipHistory(history: readonly Fault[], durationMs: number): Fault[] {
	const clipped: Fault[] = [];
	for (const fault of history) {
		const restMs = durationMs - fault.at;
		if (restMs < 0) continue;
		if ('forMs' in fault) clipped.push({ ...fault, forMs: Math.min(fault.forMs, restMs) });
		else if ('back' in fault && fault.back) {
			clipped.push({ ...fault, back: { ...fault.back, afterMs: Math.min(fault.back.afterMs, restMs) } });
		} else clipped.push(fault);
	}
	return clipped.sort((a, b) => a.at - b.at);
}

/** Generates the random faults of each kind. */
class HistoryDraw {
	readonly #weather: Weather;
	readonly #random: Random;
	readonly #durationMs: number;
	readonly #names: string[];
	#renamed = 0;

	constructor(weather: Weather, random: Random, durationMs: number) {
		this.#weather = weather;
		this.#random = random;
		this.#durationMs = durationMs;
		this.#names = Array.from({ length: weather.nodes }, (_, i) => hostName(i));
	}

	faults(): Fault[] {
		const weather = this.#weather;
		const faults: Fault[] = [
			...this.#burst(weather.burstJoin),
			...this.#many(weather.partitions, () => this.#partition()),
			...this.#many(weather.cuts, () => this.#cut()),
			...this.#many(weather.stalls, () => {
				return { type: 'stall', at: this.#time(), forMs: this.#within(1, weather.stallMs), host: this.#host() };
			}),
			...this.#many(weather.slowness, () => this.#slow()),
			...this.#many(weather.crashes, () => this.#crash()),
			...this.#many(weather.leaves, () => ({ type: 'leave', ...this.#stop() })),
			...this.#many(weather.tagUpdates, (i) => {
				return { type: 'tags', at: this.#time(), host: this.#host(), tags: this.#tags(i) };
			}),
			...(weather.rollingRestart > 0 ? this.#rollingRestart() : []),
			...(weather.streamCuts ? this.#many(weather.streamCuts, () => this.#streamCut()) : []),
		];
		return [
			...faults.map((fault) => this.#maybeResetting(fault)),
			...(weather.streamResets ? this.#many(weather.streamResets, () => this.#streamReset()) : []),
			...(weather.massCrash ? this.#massCrash(weather.massCrash) : []),
			...(weather.hostLoss ? this.#lossyHost(weather.hostLoss) : []),
		];
	}

	/** Generates faults at the given rate, rounding the count up or down at random. */
	#many(perMinute: number, draw: (index: number) => Fault): Fault[] {
		const count = Math.floor((perMinute * this.#durationMs) / 60_000 + this.#random.uint32() / 0x1_0000_0000);
		return Array.from({ length: count }, (_, i) => draw(i));
	}

	#burst(count: number): Fault[] {
		if (count === 0) return [];
		const hosts = Array.from({ length: count }, (_, i) => `j${i}`);
		this.#names.push(...hosts);
		return [{ type: 'join', at: this.#time(), hosts }];
	}

	#partition(): Fault {
		const order = this.#shuffledHosts();
		const side = order.slice(0, 1 + randomBelow(this.#random, Math.max(1, order.length >> 1)));
		const flapMs = randomBelow(this.#random, 3) === 0 ? this.#within(100, 3_000) : 0;
		return { type: 'partition', ...this.#cutTime(), side, flapMs, ...this.#refuses() };
	}

	#cut(): Fault {
		const [from, to] = [this.#host(), this.#host()];
		const kind = randomBelow(this.#random, 3);
		const ends = kind === 0 ? { from, to } : kind === 1 ? { from } : { to };
		return { type: 'cut', ...this.#cutTime(), ...ends, ...this.#refuses() };
	}

	#streamCut(): Fault {
		return { type: 'cut', ...this.#cutTime(), to: this.#host(), streamsOnly: true, ...this.#refuses() };
	}

	/** The connections of one host or of all are reset, and new ones succeed at once. */
	#streamReset(): Fault {
		const ends = this.#happens(0.5) ? { to: this.#host() } : {};
		return { type: 'cut', at: this.#time(), forMs: 0, ...ends, streamsOnly: true, resets: true };
	}

	#maybeResetting(fault: Fault): Fault {
		const isLinkFault = fault.type === 'partition' || fault.type === 'cut';
		return isLinkFault && this.#happens(this.#weather.resets) ? { ...fault, resets: true } : fault;
	}

	#lossyHost(loss: number): Fault[] {
		const host = this.#host();
		const fault = { type: 'cut', at: this.#time(), forMs: this.#within(1_000, this.#durationMs), loss } as const;
		return [
			{ ...fault, from: host },
			{ ...fault, to: host },
		];
	}

	#massCrash(share: number): Fault[] {
		const at = this.#time();
		const hosts = this.#shuffledHosts().slice(0, Math.round(share * this.#weather.nodes));
		return hosts.map((host) => ({ type: 'crash', ...this.#stop(host, at) }));
	}

	#cutTime(): { readonly at: SimTime; readonly forMs: number } {
		return { at: this.#time(), forMs: this.#within(100, this.#weather.cutMs) };
	}

	#refuses(): { readonly refuses?: true } {
		return this.#happens(this.#weather.refusals) ? { refuses: true } : {};
	}

	#slow(): Fault {
		const costMs = this.#within(0.1, this.#weather.slowMs);
		return { type: 'slow', at: this.#time(), forMs: this.#within(100, 15_000), host: this.#host(), costMs };
	}

	#crash(): Fault {
		const stop = this.#stop();
		return { type: 'crash', ...stop, ...(this.#happens(this.#weather.machineCrashes) && { machine: true }) };
	}

	/** Picks a host, the time at which it stops, and whether and how it restarts. */
	#stop(
		host: string = this.#host(),
		at: SimTime = this.#time(),
	): { readonly at: SimTime; readonly host: string; readonly back?: Return } {
		if (this.#isSeed(host)) return { at, host, back: { afterMs: this.#within(10, 10_000), moves: false } };
		if (this.#random.uint32() >= this.#weather.restarts * 0x1_0000_0000) return { at, host };
		const back = { afterMs: this.#within(10, 10_000), moves: randomBelow(this.#random, 3) === 0 };
		return {
			at,
			host,
			back: back.moves || randomBelow(this.#random, 3) > 0 ? back : { ...back, name: this.#newName() },
		};
	}

	#rollingRestart(): Fault[] {
		const type = randomBelow(this.#random, 2) === 0 ? 'crash' : 'leave';
		const moves = randomBelow(this.#random, 2) === 0;
		const stepMs = this.#durationMs / (this.#weather.nodes + 1);
		return Array.from({ length: this.#weather.nodes }, (_, i) => {
			const back = { afterMs: this.#within(10, 2 * stepMs), moves: moves && !this.#isSeed(hostName(i)) };
			return { type, at: (i + 1) * stepMs, host: hostName(i), back };
		});
	}

	#tags(index: number): Readonly<Record<string, string>> {
		const tags: Record<string, string> = { v: String(index), note: 'x'.repeat(randomBelow(this.#random, 200)) };
		if (randomBelow(this.#random, 2) === 0) tags.w = String(randomBelow(this.#random, 5));
		return tags;
	}

	#newName(): string {
		return `r${this.#renamed++}`;
	}

	#isSeed(name: string): boolean {
		return this.#names.indexOf(name) < SEED_HOSTS;
	}

	#host(): string {
		return this.#names[randomBelow(this.#random, this.#names.length)]!;
	}

	#shuffledHosts(): string[] {
		const order = this.#names.map((_, i) => i);
		shuffle(this.#random, order, order.length);
		return order.map((i) => this.#names[i]!);
	}

	/** Consumes no random number if `share` is 0, so that profiles without these faults keep their histories. */
	#happens(share = 0): boolean {
		return share > 0 && this.#random.uint32() < share * 0x1_0000_0000;
	}

	#time(): SimTime {
		return this.#within(0, this.#durationMs);
	}

	/** Returns a random integer in the range. Integers print compactly and identically on every platform. */
	#within(low: number, high: number): number {
		return Math.round(low + (high - low) * (this.#random.uint32() / 0x1_0000_0000));
	}
}
