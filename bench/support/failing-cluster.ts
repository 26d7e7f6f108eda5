// A cluster of processes that take turns to fail and restart, and report when they notice the failures of others.

import type { ChildProcess } from 'node:child_process';
import { setTimeout } from 'node:timers/promises';
import { createMesh } from '../../src/mesh/index.ts';
import { until } from '../../test/support/until.ts';
import { end, forkRole, machineMs, sendToParent } from './fork.ts';
import { HostNetwork, hostAddress } from './host-network.ts';

export interface NodeRole {
	readonly name: string;
	readonly bindHost: string;
	readonly port: number;
	readonly seeds: readonly string[];
	readonly streams: boolean;
}

export interface Failure {
	readonly signal: 'SIGKILL' | 'SIGSTOP';
	readonly streams: boolean;
	readonly losesHost?: boolean;
}

/** `suspect` includes dead. `avoided`: `route` no longer returns the member for one of its keys. */
type Stage = 'suspect' | 'avoided' | 'dead';

/** Milliseconds from the failure until the first suspicion, and until the last survivor has reached each stage. */
export type Detection = Readonly<Record<'first' | Stage, number>>;

type ChildMessage =
	| { readonly type: 'ready'; readonly port: number }
	/** `at` is on the monotonic clock that all processes share. */
	| { readonly type: 'alive' | Stage; readonly name: string; readonly at: number };

const LIMIT_MS = 60_000;

/** Runs a node with default options. The parent process sends the names of the members that will fail next. */
export async function runNode(given: NodeRole): Promise<void> {
	const mesh = await createMesh(given);
	const send: (message: ChildMessage) => void = sendToParent;
	const offset = machineMs() - performance.now();
	const keyOf = (name: string): number => {
		let key = 0;
		while (mesh.ring.has(name) && mesh.ring.owner(key) !== name) key++;
		return key;
	};
	let keys = new Map<string, number>();
	process.on('message', (victims: readonly string[]) => {
		keys = new Map(victims.map((name) => [name, keyOf(name)]));
	});
	const checkRoute = (name: string): void => {
		const key = keys.get(name);
		if (key !== undefined && mesh.route(key)[0]?.name !== name) send({ type: 'avoided', name, at: machineMs() });
	};
	mesh.on('event', (event) => {
		if (event.type !== 'state') return;
		const { to, member, at } = event;
		if (to === 'alive' || to === 'suspect' || to === 'dead') send({ type: to, name: member.name, at: at + offset });
		setImmediate(checkRoute, member.name);
	});
	send({ type: 'ready', port: mesh.address.port });
}

class NodeProcess {
	readonly given: NodeRole;
	readonly child: ChildProcess;
	port: number | undefined;
	/** For each member, when it has reached each stage since it was last alive. */
	readonly view = new Map<string, Partial<Record<Stage, number>>>();

	constructor(given: NodeRole, script: string, network: HostNetwork | undefined) {
		this.given = given;
		this.view.set(given.name, {});
		this.child = forkRole(given, (message: ChildMessage) => this.#take(message), script, network);
	}

	get alive(): number {
		return [...this.view.values()].filter(({ suspect }) => suspect === undefined).length;
	}

	#take(message: ChildMessage): void {
		if (message.type === 'ready') {
			this.port = message.port;
			return;
		}
		const { type, name, at } = message;
		const reached = type === 'dead' ? { suspect: at, dead: at } : { [type]: at };
		this.view.set(name, type === 'alive' ? {} : { ...reached, ...this.view.get(name) });
	}
}

export class FailingCluster {
	readonly #script: string;
	readonly #failure: Failure;
	readonly #network: HostNetwork | undefined;
	/** The running nodes, oldest first. */
	readonly #nodes: NodeProcess[] = [];
	#failed: readonly NodeProcess[] = [];

	constructor(failure: Failure, script: string) {
		this.#script = script;
		this.#failure = failure;
		this.#network = failure.losesHost ? new HostNetwork() : undefined;
	}

	async start(size: number): Promise<void> {
		for (let i = 0; i < size; i++) {
			this.#add(`node-${i + 1}`, this.#network ? hostAddress(i) : '127.0.0.1', 0);
			await until('the seed listens', () => this.#nodes[0]!.port, LIMIT_MS);
		}
		await this.#untilComplete();
	}

	/** Makes the oldest nodes fail after the delay, and waits until they are dead in every view. */
	async fail(count: number, delayMs: number): Promise<Detection> {
		this.#failed = this.#nodes.splice(0, count);
		const names = this.#failed.map(({ given }) => given.name);
		for (const { child } of this.#nodes) child.send(names);
		await this.#network?.dropTcp(this.#failed.map(({ given }) => given.bindHost));
		await setTimeout(delayMs);
		const failedAt = machineMs();
		for (const { child } of this.#failed) child.kill(this.#failure.signal);
		const times = (stage: Stage): number[] =>
			this.#nodes.flatMap(({ view }) => names.map((name) => (view.get(name)?.[stage] ?? Number.NaN) - failedAt));
		const last = (stage: Stage): number => Math.max(0, ...times(stage));
		const isDone = (): boolean => !Number.isNaN(last('dead') + last('avoided'));
		await until(`${names.join(', ')}: dead in every view`, isDone, LIMIT_MS, 100);
		const first = Math.max(0, Math.min(...times('suspect')));
		return { first, suspect: last('suspect'), avoided: last('avoided'), dead: last('dead') };
	}

	/** The new processes have the same names and addresses, so that no dead member remains in a view. */
	async restartFailed(): Promise<void> {
		await this.#network?.restore();
		await Promise.all(this.#failed.map(({ child }) => end(child)));
		for (const { given, port } of this.#failed) this.#add(given.name, given.bindHost, port!);
		await this.#untilComplete();
	}

	async close(): Promise<void> {
		await Promise.all([...this.#nodes, ...this.#failed].map(({ child }) => end(child)));
	}

	#add(name: string, bindHost: string, port: number): void {
		const seeds = this.#nodes.slice(0, 1).map((seed) => `${seed.given.bindHost}:${seed.port}`);
		const given = { name, bindHost, port, seeds, streams: this.#failure.streams };
		this.#nodes.push(new NodeProcess(given, this.#script, this.#network));
	}

	async #untilComplete(): Promise<void> {
		const nodes = this.#nodes;
		await until('all views are complete', () => nodes.every(({ alive }) => alive === nodes.length), LIMIT_MS);
	}
}
