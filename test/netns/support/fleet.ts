// Forty real nodes with jobs, of which a firewall can silence all but three.

import { createHashRing } from '../../../src/ring/index.ts';
import type { FleetReport, FleetRole, Routes, StateChange } from '../../support/fleet-program.ts';
import { Running } from '../../support/running.ts';
import { until } from '../../support/until.ts';
import { type Host, Network } from './namespaces.ts';
import { Switchboard } from './switchboard.ts';

export const FLEET_PROGRAM = 'test/support/fleet-program.ts';
export const SURVIVORS: readonly string[] = numbered('survivor', 3);
export const SILENCED: readonly string[] = numbered('node', 37);
export const EVERYONE: readonly string[] = [...SURVIVORS, ...SILENCED];
/** The last survivor and 19 of the others. */
export const SECOND_HALF: readonly string[] = [...SURVIVORS.slice(-1), ...SILENCED.slice(-19)];

/** The nodes of each host, which share a process. */
const HOSTS: readonly (readonly string[])[] = [
	...SURVIVORS.map((name) => [name]),
	SILENCED.filter((name) => !SECOND_HALF.includes(name)),
	SILENCED.filter((name) => SECOND_HALF.includes(name)),
];
const JOBS = numbered('job', 12);
const START_MS = 60_000;

/** `at` is the `performance.now()` at which the report arrived. */
type Timed<Report> = Report & { readonly at: number };

export class Fleet {
	/** The changes in all views, in the order of their arrival. */
	readonly changes: Timed<StateChange>[] = [];
	/** Samples of the survivors' routes, in the order of their arrival. */
	readonly routes: Timed<Routes>[] = [];
	readonly #network: Network;
	readonly #switchboard: Switchboard;
	readonly #processes: readonly Running[];
	readonly #views = new Map(EVERYONE.map((name) => [name, new Map<string, StateChange['to']>()]));
	readonly #runners = new Map(JOBS.map((key) => [key, new Set<string>()]));

	private constructor(network: Network, switchboard: Switchboard, programOf: (node: string) => string) {
		this.#network = network;
		this.#switchboard = switchboard;
		const seeds = [`${network.hosts[0]!.address}:7946`];
		this.#processes = HOSTS.map((names, i) => {
			const role = {
				names,
				seeds,
				size: EVERYONE.length,
				jobs: JOBS,
				keys: i < SURVIVORS.length ? keyOfEach(EVERYONE) : [],
			};
			return this.#spawn(network.hosts[i]!, programOf(names[0]!), role);
		});
	}

	/** Resolves when the fleet is whole. `programs` are bundles of `FLEET_PROGRAM`; the second is for `SECOND_HALF`. */
	static async start(...programs: readonly [first: string, second?: string]): Promise<Fleet> {
		const [first, second = first] = programs;
		const network = await Network.create({ hosts: HOSTS.length });
		try {
			const switchboard = await Switchboard.install(network);
			const fleet = new Fleet(network, switchboard, (node) => (SECOND_HALF.includes(node) ? second : first));
			await fleet.until('the fleet has started', () => fleet.isWhole, START_MS);
			return fleet;
		} catch (error) {
			network.close();
			throw error;
		}
	}

	/** Whether all nodes see each other alive, the survivors route to all of them, and each job runs once. */
	get isWhole(): boolean {
		const routesToAll = (node: string): boolean => this.latestRoutes(node)?.targets.length === EVERYONE.length;
		return this.see(EVERYONE, EVERYONE, 'alive') && SURVIVORS.every(routesToAll) && this.runEachJobOnce(EVERYONE);
	}

	/** Whether each of the nodes has all these members in this state. */
	see(nodes: readonly string[], members: readonly string[], state: StateChange['to']): boolean {
		return nodes.every((node) => members.every((member) => this.#views.get(node)!.get(member) === state));
	}

	/** Whether each job runs on exactly one of these nodes. */
	runEachJobOnce(nodes: readonly string[]): boolean {
		return [...this.#runners.values()].every((runners) => nodes.filter((node) => runners.has(node)).length === 1);
	}

	latestRoutes(survivor: string): Routes | undefined {
		return this.routes.findLast(({ node }) => node === survivor);
	}

	/** Deaths within one side while the firewall was closed, and all deaths since. */
	falseDeaths(silencedAt: number, healedAt: number): readonly StateChange[] {
		const isOwnSide = ({ node, member }: StateChange): boolean =>
			SURVIVORS.includes(node) === SURVIVORS.includes(member);
		return this.changes.filter(
			(change) => change.to === 'dead' && change.at >= (isOwnSide(change) ? silencedAt : healedAt),
		);
	}

	/** Gives the event loops of the survivors turns of this length from now on. */
	makeSurvivorsBusy(turnMs: number): void {
		for (const { child } of this.#processes.slice(0, SURVIVORS.length)) child.send(turnMs);
	}

	/** Drops all UDP and TCP packets between the survivors and the others, which go on running. */
	silence(): Promise<void> {
		const { hosts } = this.#network;
		return this.#switchboard.part(hosts.slice(0, SURVIVORS.length), hosts.slice(SURVIVORS.length));
	}

	heal(): Promise<void> {
		return this.#switchboard.heal();
	}

	/** Like `until`, but adds the output of the processes to the error. */
	until<T>(what: string, condition: () => T | undefined | false, withinMs: number): Promise<T> {
		return until(what, condition, withinMs).catch((error: Error) => {
			error.message = [error.message, ...this.#processes.map(({ output }) => output)].join('\n');
			throw error;
		});
	}

	close(): void {
		this.#network.close();
	}

	#spawn({ namespace }: Host, program: string, role: FleetRole): Running {
		const args = ['netns', 'exec', namespace, process.execPath, program, JSON.stringify(role)];
		const running = new Running('ip', args, { title: role.names[0]!, ipc: true });
		running.child.on('message', (report: FleetReport) => this.#take(report, performance.now()));
		return running;
	}

	#take(report: FleetReport, at: number): void {
		if (report.type === 'routes') this.routes.push({ ...report, at });
		else if (report.type === 'state') {
			this.changes.push({ ...report, at });
			this.#views.get(report.node)!.set(report.member, report.to);
		} else if (report.isRunning) this.#runners.get(report.key)!.add(report.node);
		else this.#runners.get(report.key)!.delete(report.node);
	}
}

/** Whether no key is routed to a silenced member. */
export function avoidsSilenced({ targets }: Routes): boolean {
	return targets.every((name) => SURVIVORS.includes(name));
}

function numbered(prefix: string, count: number): string[] {
	return Array.from({ length: count }, (_, i) => `${prefix}-${i + 1}`);
}

/** One key that each of the members owns. */
function keyOfEach(names: readonly string[]): string[] {
	const ring = createHashRing();
	for (const name of names) ring.add(name);
	const keys = new Map<string | undefined, string>();
	for (let i = 0; keys.size < names.length; i++) keys.set(ring.owner(`key-${i}`), `key-${i}`);
	return [...keys.values()];
}
