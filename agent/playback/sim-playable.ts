// Makes a simulated run playable in the dashboard. Each replay simulates the same run again.

import {
	type Cluster,
	hostStatus,
	type Observer,
	type SimHost,
	type SimProgress,
	type SimReport,
	type SimulateOptions,
	simulation,
} from '../../src/sim/index.ts';
import type { NodeStatus, PlaybackDiffering, PlaybackDown, StatusSource } from '../../src/status/index.ts';
import type { MemberState, MeshEvent } from '../../src/swim/index.ts';
import { isVerdict, Marks } from './marks.ts';
import { closeSeconds, type Pass, type Playable } from './playable.ts';

/** Up to this number of nodes, every view is available; in larger runs, another view needs another replay. */
const ALL_FOLLOWED = 128;
const STEP_MS = 100;

/** Collects the data for the playback during the first run. */
export class SimRecord {
	readonly #marks = new Marks();
	readonly #nodes = new Set<string>();
	#endMs = 0;

	readonly observe = (cluster: Cluster): Observer => ({
		started: ({ name }) => {
			this.#nodes.add(name);
		},
		event: (_, event, at) => this.#marks.note(event, at),
		stepped: () => {
			this.#endMs = cluster.now;
		},
	});

	/** The recorded run, after its end. */
	playable(options: SimulateOptions, { simulatedMs, complete }: SimReport, allFollowed = ALL_FOLLOWED): Playable {
		const nodes = [...this.#nodes];
		const durationMs = complete ? simulatedMs : this.#endMs;
		const all = nodes.length <= allFollowed;
		return {
			origin: 'simulated',
			title: `Simulated, seed ${options.seed}`,
			durationMs,
			nodes,
			marks: this.#marks.list,
			marksDropped: this.#marks.dropped,
			begin: (follow) => new SimPass(options, durationMs, all ? undefined : follow),
		};
	}
}

interface Followed {
	readonly status: NodeStatus;
	readonly host: SimHost;
	verdicts: number;
	down?: PlaybackDown;
}

class SimPass implements Pass {
	ended = false;
	readonly #steps: Generator<SimProgress, SimReport, boolean | undefined>;
	readonly #durationMs: number;
	/** The only node whose view is tracked; undefined = all nodes. */
	readonly #only: string | undefined;
	/** The latest process of each node. */
	readonly #followed = new Map<string, Followed>();
	#cluster: Cluster | undefined;

	constructor(options: SimulateOptions, durationMs: number, only: string | undefined) {
		this.#durationMs = durationMs;
		this.#only = only;
		const observe = (cluster: Cluster): Observer => this.#observer(cluster);
		// No checkers, because the first run was already checked.
		this.#steps = simulation({ ...options, checks: [], stepMs: STEP_MS, observe });
		this.#step();
	}

	get elapsedMs(): number {
		return this.#cluster?.now ?? 0;
	}

	follows(node: string): boolean {
		return this.#only === undefined || this.#only === node;
	}

	advance(untilMs: number): void {
		if (!this.ended && this.elapsedMs < untilMs) this.#step();
	}

	source(node: string): StatusSource | undefined {
		return this.#followed.get(node)?.status.source;
	}

	down(node: string): PlaybackDown | undefined {
		const followed = this.#followed.get(node);
		return followed ? followed.down : { cause: 'not-started', sinceMs: 0 };
	}

	verdicts(node: string): number {
		return this.#followed.get(node)?.verdicts ?? 0;
	}

	differing(): PlaybackDiffering[] {
		const hosts = [...(this.#cluster?.hosts.values() ?? [])];
		const held = new Map<string, Map<MemberState, number>>();
		for (const { machine } of hosts) {
			for (const { name, state } of machine.members()) {
				const counts = held.get(name) ?? new Map<MemberState, number>();
				held.set(name, counts);
				counts.set(state, (counts.get(state) ?? 0) + 1);
			}
		}
		return [...held].flatMap(([member, counts]) => {
			const known = [...counts.values()].reduce((sum, count) => sum + count, 0);
			if (counts.size === 1 && known === hosts.length) return [];
			// A node that has already removed a dead member does not disagree with those that still list it.
			const gone = !counts.has('alive') && !counts.has('suspect');
			if (gone && counts.size === 1) return [];
			const views: PlaybackDiffering['views'] = Array.from(counts, ([state, count]) => ({ state, count }));
			const unknown = hosts.length - known;
			return [{ member, views: unknown > 0 ? [...views, { state: 'unknown' as const, count: unknown }] : views }];
		});
	}

	#observer(cluster: Cluster): Observer {
		this.#cluster = cluster;
		return {
			started: (host) => {
				if (!this.follows(host.name)) return;
				const verdicts = this.#followed.get(host.name)?.verdicts ?? 0;
				this.#followed.set(host.name, { host, status: hostStatus(cluster, host), verdicts });
			},
			stopped: (host) => this.#noteEnd(host),
			event: (host, event) => this.#note(host, event),
		};
	}

	#note(host: SimHost, event: MeshEvent): void {
		const followed = this.#followed.get(host.name);
		if (followed?.host !== host) return;
		followed.status.note(event);
		if (isVerdict(event)) followed.verdicts++;
	}

	#noteEnd(host: SimHost): void {
		const followed = this.#followed.get(host.name);
		if (followed?.host !== host) return;
		followed.down = { cause: host.machine.self.state === 'left' ? 'left' : 'crashed', sinceMs: this.elapsedMs };
		followed.verdicts++;
	}

	#step(): void {
		const { done } = this.#steps.next(true);
		this.ended = done === true || this.elapsedMs >= this.#durationMs;
		for (const { status } of this.#followed.values()) closeSeconds(status.source);
	}
}
