// The processes of the chat service behind a load balancer: starts, stops and replaces them, and reads their logs.

import assert from 'node:assert/strict';
import type { Host } from '../../netns/support/namespaces.ts';
import type { Target } from '../../soak/faults.ts';
import { Balancer, DRAIN_MS, outcomeOf } from '../../support/balancer.ts';
import { Running } from '../../support/running.ts';
import { until } from '../../support/until.ts';
import { BusyPhase } from './busy.ts';
import { Round, type Setup } from './plan.ts';
import { CHECK_TIMEOUT_MS, starvationProbe, wasStarved } from './starvation.ts';

export const LIMIT = 10;
/** Longer than any round, so that no user's limit is reset during it. */
const WINDOW_MS = 900_000;
const WARN_LEVEL = 40;
/** The grace period that the manual asks for. */
const GRACE_MS = 30_000;
/** Makes `openDatabase` take 2 s. */
const SLOW_DATABASE = `data:text/javascript,
	import fs from 'node:fs/promises'; import { syncBuiltinESMExports } from 'node:module';
	import { setTimeout } from 'node:timers/promises';
	const { mkdir } = fs; fs.mkdir = (...call) => setTimeout(2000).then(() => mkdir(...call)); syncBuiltinESMExports();`;

export interface Instance {
	readonly name: string;
	readonly host: Host;
	readonly url: string;
	readonly startedAt: number;
	readonly running: Running;
}

export interface LogEntry {
	readonly time: number;
	readonly level: number;
	readonly code?: string;
	readonly event?: string;
	readonly member?: string;
}

/** Requires every line to be JSON. */
export function logOf({ running }: Instance): LogEntry[] {
	return running.lines.map((line) => {
		assert.doesNotThrow(() => JSON.parse(line), `[logs] not JSON: ${line}`);
		return JSON.parse(line);
	});
}

export class Deployment {
	readonly balancer: Balancer<Instance>;
	/** Every process so far. */
	readonly instances: Instance[] = [];
	round: Round = new Round();
	readonly #setup: Setup;
	readonly #onReady: (instance: Instance) => void;
	readonly #linesRead = new Map<Instance, number>();
	readonly #busyPhases: BusyPhase[] = [];

	constructor(setup: Setup, onReady: (instance: Instance) => void) {
		this.balancer = new Balancer(setup.drainMs);
		this.#setup = setup;
		this.#onReady = onReady;
	}

	get live(): Instance[] {
		return this.instances.filter(({ running: { child } }) => (child.exitCode ?? child.signalCode) === null);
	}

	async start(host: Host, name = `chat-${this.instances.length + 1}`, slowly = false): Promise<void> {
		const { program, busyPreload, directory, hosts, reportMs, drainMs = DRAIN_MS } = this.#setup;
		const settings = { NAME: name, HOST: host.address, MESH_SEEDS: hosts.map(({ address }) => address).join() };
		const env = {
			...settings,
			PATH: process.env.PATH,
			DATA: directory,
			DRAIN_MS: `${drainMs}`,
			REPORT_MS: `${reportMs}`,
			TTL_MS: 'Infinity',
			LIMIT: `${LIMIT}`,
			WINDOW_MS: `${WINDOW_MS}`,
		};
		const preloads = [starvationProbe(directory), busyPreload, ...(slowly ? [SLOW_DATABASE] : [])];
		const command = [process.execPath, ...preloads.flatMap((url) => ['--import', url]), program];
		const running = new Running('ip', ['netns', 'exec', host.namespace, ...command], { env, title: name });
		const instance = { name, host, url: `http://${host.address}:3000`, startedAt: Date.now(), running };
		this.instances.push(instance);
		void running.exited.then(() => this.balancer.remove(instance));
		await this.balancer.add(instance);
		const phase = this.#busyPhases.at(-1);
		if (phase?.hasEnded === false) phase.add(instance);
		this.#onReady(instance);
	}

	/** A process that starts during the phase becomes busy too, as soon as it receives requests. */
	makeBusy(instances: readonly Instance[]): BusyPhase {
		const phase = new BusyPhase(this.#setup.directory);
		this.#busyPhases.push(phase);
		for (const instance of instances) phase.add(instance);
		return phase;
	}

	/** Sends SIGTERM while the dashboard is open, and requires the process to exit by itself. */
	async stop({ name, url, running }: Instance): Promise<void> {
		const dashboard = await fetch(`${url}/mesh/api/v1/live`);
		assert.equal(dashboard.headers.get('content-type')?.split(';')[0], 'text/event-stream');
		const reading = dashboard.text().catch(String);
		running.signal('SIGTERM');
		await until(`[shutdown] ${name} exits by itself`, () => running.child.exitCode !== null, GRACE_MS);
		assert.equal(await running.closed, 0, `[shutdown] ${running.output}`);
		await reading;
	}

	/** Without a surge, a successor has the name and host of its predecessor. The first one starts slowly. */
	async rollingRestart(order: readonly Instance[], surge: boolean): Promise<void> {
		for (const old of order) {
			const spare = this.#setup.hosts.find((host) => !this.live.some((each) => each.host === host))!;
			if (surge) await this.start(spare, undefined, old === order[0]);
			await this.stop(old);
			if (!surge) await this.start(old.host, old.name, old === order[0]);
		}
	}

	target(instance: Instance): Target {
		const struck = (): Running => {
			this.round.struck.add(instance);
			return instance.running;
		};
		return {
			host: instance.host,
			start: () => this.start(instance.host, instance.name),
			kill: async () => void (await struck().end('SIGKILL')),
			pause: (ms) => struck().stall(ms),
		};
	}

	/** Resolves when the metrics of each process show all as alive. */
	async settled(): Promise<void> {
		const alive = new RegExp(`^gossip_members\\{.*state="alive".*\\} ${this.#setup.processes}$`, 'm');
		const seesAll = async ({ url }: Instance) => alive.test((await outcomeOf(`${url}/metrics`)).text);
		await until(
			'all see each other',
			async () => (await Promise.all(this.live.map(seesAll))).every(Boolean),
			60_000,
			250,
		);
	}

	/** Whether a process was paused or starved. Long turns look the same, so in a busy phase nothing counts as that. */
	wasStalled(since: number, until: number): boolean {
		return !this.#busyPhases.some((phase) => phase.covers(since)) && wasStarved(this.#setup.directory, since, until);
	}

	/** The members that some process has declared dead since then. */
	declaredDead(since: number): string[] {
		const deaths = this.instances.flatMap(logOf).filter(({ event, time }) => event === 'dead' && time >= since);
		return [...new Set(deaths.map(({ member }) => member!))];
	}

	/** Whether this is the limiter's warning of a timeout, and a starved process explains it. */
	#isStarvedTimeout({ code, time }: LogEntry): boolean {
		return code === 'MESH_COUNTERS_UNREACHABLE' && this.wasStalled(time - 2 * CHECK_TIMEOUT_MS, time);
	}

	/** The warnings and errors since the last call, without timeouts that a starved process explains. */
	readWarnings(): string[] {
		return this.instances.flatMap((instance) => {
			const log = logOf(instance);
			const unread = log.slice(this.#linesRead.get(instance));
			this.#linesRead.set(instance, log.length);
			return unread
				.filter((entry) => entry.level >= WARN_LEVEL && !this.#isStarvedTimeout(entry))
				.map((each) => `${instance.name}: ${JSON.stringify(each)}`);
		});
	}
}
