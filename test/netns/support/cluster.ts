// A test cluster with one agent on each host of a network.

import { join } from 'node:path';
import { createHashRing } from '../../../src/ring/index.ts';
import type { LiveSnapshot, MemberObject, WhyDocument } from '../../../src/status/index.ts';
import { until } from '../../support/until.ts';
import { Agent, type Step } from './agent.ts';
import { type Host, Network, type NetworkOptions } from './namespaces.ts';
import { Observer } from './observer.ts';
import { Switchboard } from './switchboard.ts';

/** Long enough for gossip on a busy machine, but too short for a state transfer or reconnection to hide a failure. */
export const SOON_MS = 5_000;
/** A suspicion times out after about 6 s, or up to 30 s with few members to confirm it. */
export const DEAD_MS = 35_000;

export interface ClusterOptions extends NetworkOptions {
	/** How many agents are started, on the first hosts; default on every host. */
	readonly agents?: number;
	/** Additional environment variables for every agent. */
	readonly env?: NodeJS.ProcessEnv;
	/** Parent of the agents' state directories. */
	readonly states?: string;
}

export class Cluster {
	readonly network: Network;
	readonly switchboard: Switchboard;
	/** The running agents, sorted by name. */
	readonly agents: Agent[] = [];
	readonly #observer: Observer;
	readonly #env: NodeJS.ProcessEnv;
	readonly #states: string | undefined;

	private constructor(network: Network, switchboard: Switchboard, { env = {}, states }: ClusterOptions) {
		this.network = network;
		this.switchboard = switchboard;
		this.#observer = new Observer(network);
		this.#env = env;
		this.#states = states;
	}

	/** Starts the agents a1, a2, … with a1 as their seed. Resolves when the cluster has converged. */
	static async start({ agents, ...options }: ClusterOptions): Promise<Cluster> {
		const network = await Network.create(options);
		try {
			const cluster = new Cluster(network, await Switchboard.install(network), options);
			const hosts = network.hosts.slice(0, agents);
			await Promise.all(hosts.map((_, index) => cluster.startAgent(index)));
			await cluster.isWhole();
			return cluster;
		} catch (error) {
			network.close();
			throw error;
		}
	}

	/** Starts an agent on the host with this zero-based index. The default seed is the first host. */
	async startAgent(
		host: number,
		{ name = `a${host + 1}`, seed = 0 }: { readonly name?: string; readonly seed?: number } = {},
	): Promise<Agent> {
		const seeds = seed === host ? [] : [gossipAddress(this.network.hosts[seed]!)];
		const memory = this.#states === undefined ? {} : { LONGBOW_STATE_DIR: join(this.#states, name) };
		const agent = await Agent.start(this.network.hosts[host]!, { name, seeds, env: { ...this.#env, ...memory } });
		this.agents.push(agent);
		this.agents.sort((a, b) => (a.name < b.name ? -1 : 1));
		return agent;
	}

	/** Kills agents with SIGKILL. */
	async kill(...agents: readonly Agent[]): Promise<void> {
		await this.#end(agents, (agent) => agent.kill());
	}

	/** Stops agents gracefully. */
	async stop(...agents: readonly Agent[]): Promise<void> {
		await this.#end(agents, (agent) => agent.stop());
	}

	async #end(agents: readonly Agent[], how: (agent: Agent) => Promise<void>): Promise<void> {
		await Promise.all(agents.map(how));
		for (const agent of agents) this.agents.splice(this.agents.indexOf(agent), 1);
	}

	/** Waits until every agent sees all others alive. */
	async isWhole(withinMs?: number): Promise<void> {
		await this.allSeeAlive(this.agents, withinMs);
	}

	/** Waits until these agents see exactly each other as alive. */
	async allSeeAlive(agents: readonly Agent[], withinMs = 30_000): Promise<void> {
		const names = agents.map(({ name }) => name).sort();
		const holds = (agent: Agent): boolean => {
			const others = names.filter((name) => name !== agent.name);
			return `${agent.those('alive')}` === `${others}` && agent.those('suspect').length === 0;
		};
		await until(`${names} see each other alive`, () => agents.every(holds), withinMs).catch((cause: Error) => {
			const views = agents.map((agent) => `${agent.name}: ${viewText(agent)}`);
			throw new Error(`${cause.message}\n${views.join('\n')}`, { cause });
		});
	}

	/** Waits until the agents report the same digest and ring, and returns the ring's fingerprint. */
	async agree(agents: readonly Agent[] = this.agents, withinMs = 20_000): Promise<string> {
		return until(
			`one view of ${agents.map(({ name }) => name)}`,
			async () => {
				const all = await Promise.all(agents.map((agent) => this.status(agent)));
				const views = new Set(all.map(({ mesh, ring }) => `${mesh.digest} ${ring.fingerprint} ${ring.owners}`));
				return views.size === 1 ? all[0]!.ring.fingerprint : undefined;
			},
			withinMs,
		);
	}

	/** State transitions seen by these agents since `at`, in chronological order. */
	stepsSince(at: number, agents: readonly Agent[] = this.agents): readonly Step[] {
		return agents.flatMap(({ steps }) => steps.filter((step) => step.at >= at)).sort((a, b) => a.at - b.at);
	}

	deathsSince(at: number, agents?: readonly Agent[]): readonly Step[] {
		return this.stepsSince(at, agents).filter(({ to }) => to === 'dead');
	}

	suspicionsSince(at: number, agents?: readonly Agent[]): readonly Step[] {
		return this.stepsSince(at, agents).filter(({ to }) => to === 'suspect');
	}

	/** Suspicions that these agents raised by their own probes, excluding gossiped ones. */
	accusationsSince(at: number, agents: readonly Agent[]): readonly Step[] {
		return this.suspicionsSince(at, agents).filter(({ reason }) => !reason.startsWith('heard'));
	}

	async status(agent: Agent): Promise<LiveSnapshot> {
		return JSON.parse(await this.#observer.page(`http://${agent.http}/api/v1/status`));
	}

	async members(agent: Agent): Promise<readonly MemberObject[]> {
		const document: { members: MemberObject[] } = JSON.parse(
			await this.#observer.page(`http://${agent.http}/api/v1/members`),
		);
		return document.members;
	}

	/** The agent's `why` document for a member. */
	async why(agent: Agent, member: string): Promise<WhyDocument> {
		return JSON.parse(await this.#observer.page(`http://${agent.http}/api/v1/why?member=${member}`));
	}

	/** The value of a metric. `name` includes any labels. */
	async metric(agent: Agent, name: string): Promise<number> {
		const page = await this.#observer.page(`http://${agent.http}/metrics`);
		const line = page.split('\n').find((each) => each.startsWith(`${name} `));
		if (line === undefined) throw new Error(`${agent.name} has no metric ${name}`);
		return Number(line.slice(name.length));
	}

	/** Removes all network faults and waits for convergence. */
	async mend(): Promise<void> {
		await this.switchboard.heal();
		await this.isWhole();
	}

	close(): void {
		this.network.close();
	}
}

/** The fingerprint of a ring of these members alone, each with the weight 1. */
export function fingerprintOf(names: readonly string[]): string {
	const ring = createHashRing();
	for (const name of names) ring.add(name);
	return ring.fingerprint;
}

/** Logs a measurement. */
export function figure(text: string): void {
	console.info(`netns: ${text}`);
}

function viewText(agent: Agent): string {
	return (['alive', 'suspect', 'dead', 'left'] as const).map((state) => `${state} ${agent.those(state)}`).join('; ');
}

function gossipAddress({ address }: Host): string {
	return address.includes(':') ? `[${address}]:7946` : `${address}:7946`;
}
