// Unplanned faults for processes in network namespaces, in an order and with durations that a seed determines.

import { setTimeout as sleep } from 'node:timers/promises';
import { type Random, randomBelow, seededRandom } from '../../src/base/index.ts';
import type { Host, Network } from '../netns/support/namespaces.ts';
import type { Switchboard } from '../netns/support/switchboard.ts';

const DURATIONS_MS = [1_000, 2_800, 6_000, 9_000, 15_000];

/** The successive processes of one member. */
export interface Target {
	readonly host: Host;
	start(): Promise<unknown>;
	kill(): Promise<unknown>;
	pause(ms: number): Promise<unknown>;
}

/** Receives the targets in random order. When it resolves, all of them run; the caller then heals the network. */
export type Fault<T = Target> = (a: T, b: T, ...rest: T[]) => Promise<unknown>;

interface FaultOptions {
	/** Each fault lasts for one of these times. */
	readonly durationsMs?: readonly number[];
	/** Called with the hosts of one side before the network is divided. */
	onPartition?(side: readonly Host[]): void;
}

export class FaultDriver {
	readonly #network: Pick<Network, 'hosts'>;
	readonly #board: Switchboard;
	readonly #random: Random;
	readonly #options: FaultOptions;

	constructor(network: Pick<Network, 'hosts'>, board: Switchboard, seed: number, options: FaultOptions = {}) {
		this.#network = network;
		this.#board = board;
		this.#random = seededRandom(seed);
		this.#options = options;
	}

	readonly faults = {
		kill: (a) => crash(a, this.#duration()),
		'quick restart of two': (a, b) => Promise.all([crash(a, 0), crash(b, 0)]),
		pause: (a) => a.pause(this.#duration()),
		'long pause and kill': (a, b) => Promise.all([a.pause(12_000), crash(b, this.#duration())]),
		partition: (a, b) => this.#board.part(...this.#sides(a, b)).then(() => sleep(10_000 + this.#duration())),
		'one-way partition': async (a) => {
			const [from, to] = this.shuffled(this.#sides(a));
			await this.#board.cut(from!, to!);
			await sleep(this.#duration());
		},
		// The others still reach both. It lasts long enough for the warning about the detour.
		'cut path': (a, b) => this.#board.part([a.host], [b.host]).then(() => sleep(6_000 + this.#duration())),
		'blocked UDP': (a) => this.#board.part(...this.#sides(a), ['udp']).then(() => sleep(this.#duration())),
		'packet loss and kill': (a) => this.#board.lose(20).then(() => crash(a, this.#duration())),
		'partition and restart of the majority': async (a, b, ...rest) => {
			await this.#board.part(...this.#sides(a, b));
			await Promise.all(rest.map((target) => crash(target, 0)));
			await sleep(this.#duration());
		},
	} satisfies Record<string, Fault>;

	/** Endless rounds. Every fault occurs once before any is repeated. `run` also heals the network. */
	*rounds<T>(faults: Readonly<Record<string, Fault<T>>>, targets: readonly T[]): Generator<Round<T>, never> {
		for (;;) {
			for (const [name, fault] of this.shuffled(Object.entries(faults))) {
				const order = this.shuffled(targets) as Parameters<Fault<T>>;
				yield { name, order, run: () => fault(...order).then(() => this.#board.heal()) };
			}
		}
	}

	#duration(): number {
		const { durationsMs = DURATIONS_MS } = this.#options;
		return durationsMs[randomBelow(this.#random, durationsMs.length)]!;
	}

	shuffled<T>(items: readonly T[]): T[] {
		const rest = [...items];
		return items.flatMap(() => rest.splice(randomBelow(this.#random, rest.length), 1));
	}

	#sides(...inside: Target[]): [Host[], Host[]] {
		const hosts = inside.map(({ host }) => host);
		this.#options.onPartition?.(hosts);
		return [hosts, this.#network.hosts.filter((host) => !hosts.includes(host))];
	}
}

interface Round<T> {
	readonly name: string;
	readonly order: readonly T[];
	run(): Promise<void>;
}

async function crash(target: Target, downMs: number): Promise<void> {
	await target.kill();
	await sleep(downMs);
	await target.start();
}
