// Repeats the check of the local service, and changes its state when a threshold is reached.

import { isIP } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { formatAddress } from '../../src/base/index.ts';
import { MeshError } from '../../src/mesh/index.ts';
import { withoutSecrets } from '../../src/redaction/index.ts';
import type { Addresses } from '../../src/serve/flight/index.ts';
import type { AgentConfig } from '../config/index.ts';
import type { Log } from '../daemon/log.ts';
import type { LogLevel } from '../daemon/log-record.ts';
import { rememberedAddresses } from './addresses.ts';
import type { AnnouncedTags, CheckState } from './announced-tags.ts';
import { check, hostOf, type Target } from './check.ts';

type Settings = AgentConfig['healthCheck'];

/** A service that fails in alternating ways must not cause a cluster-wide update at each check. */
const NEW_FAILURE_AFTER = 3;

/** With a check, a node owns no keys before the first success. */
export function initialWeight({ healthCheck, gossip }: AgentConfig): number {
	return targetOf(healthCheck) === undefined ? gossip.weight : 0;
}

/** Call it before the node starts, so that the first lookup does not wait behind those of the seeds. */
export function resolveEarly(settings: Settings): Addresses {
	const addresses = rememberedAddresses();
	const target = targetOf(settings);
	// The first check reports a failure.
	if (target !== undefined && !isIP(hostOf(target))) addresses(hostOf(target)).catch(() => undefined);
	return addresses;
}

export class HealthCheck {
	readonly #tags: AnnouncedTags;
	readonly #log: Log;
	readonly #addresses: Addresses;
	#running: AbortController | undefined;
	#problem: string | undefined;

	constructor(settings: Settings, tags: AnnouncedTags, log: Log, addresses: Addresses) {
		this.#addresses = addresses;
		this.#tags = tags;
		this.#log = log;
		this.configure(settings);
	}

	/** A changed check keeps its state until a threshold is reached, so that a reload moves no keys. */
	configure(settings: Settings): void {
		this.stop();
		const target = targetOf(settings);
		if (target === undefined) {
			void this.#enter('none', 'info', 'the health check is removed');
			return;
		}
		this.#running = new AbortController();
		void this.#repeat(target, settings, this.#running.signal);
	}

	stop(): void {
		this.#running?.abort();
	}

	async #repeat(target: Target, settings: Settings, signal: AbortSignal): Promise<void> {
		const { interval, timeout = interval, failureThreshold, successThreshold } = settings;
		const name = `the health check of ${typeof target === 'string' ? withoutSecrets(target) : formatAddress(target)}`;
		if (this.#tags.state === 'none') await this.#enter('pending', 'info', `weight 0 until ${name} passes`);
		let [failures, repeats] = [0, 0];
		let last: CheckState | undefined;
		while (!signal.aborted) {
			const next = delay(interval, undefined, { signal }).catch(() => undefined);
			const result = await check(target, { timeoutMs: timeout, signal, addresses: this.#addresses });
			if (signal.aborted) return;
			if (result === 'inconclusive') this.#reportProblem(`${name} cannot run: no file descriptors or memory`);
			else {
				const state = result === 'passed' ? 'passing' : result.failure;
				repeats = state === last ? repeats + 1 : 1;
				failures = result === 'passed' ? 0 : failures + 1;
				last = state;
				if (result === 'passed') {
					if (repeats >= successThreshold) await this.#enter(state, 'info', `${name} passes`);
				} else if (this.#isFailureDue(failures >= failureThreshold, repeats)) {
					await this.#enter(state, 'warn', `${name} fails (${result.detail}), so this node has weight 0`);
				}
			}
			await next;
		}
	}

	#isFailureDue(isAtThreshold: boolean, repeats: number): boolean {
		const { state } = this.#tags;
		return state === 'passing' ? isAtThreshold : state === 'pending' || repeats >= NEW_FAILURE_AFTER;
	}

	/** Never rejects. If the state cannot be announced, the next check tries again. */
	async #enter(state: CheckState, level: LogLevel, reason: string): Promise<void> {
		if (state === this.#tags.state) return;
		try {
			await this.#tags.setState(state);
			this.#problem = undefined;
			this.#report(level, reason);
		} catch (error) {
			if (error instanceof MeshError && error.code === 'MESH_STOPPED') return;
			this.#reportProblem(`the health check cannot change the weight: ${(error as Error).message}`);
		}
	}

	#reportProblem(problem: string): void {
		if (problem !== this.#problem) this.#report('error', problem);
		this.#problem = problem;
	}

	#report(level: LogLevel, reason: string): void {
		this.#log.write({ level, event: 'health-check', component: 'health-check', reason });
	}
}

function targetOf({ http, tcp }: Settings): Target | undefined {
	return http ?? tcp;
}
