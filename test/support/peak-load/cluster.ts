// The idle members of a peak-load cell, in one process. They start the busy members, call them, and count what fails.

import { setTimeout } from 'node:timers/promises';
import { quantile } from '../../../src/base/index.ts';
import { createMesh, type Mesh } from '../../../src/exports/mesh.ts';
import type { Running } from '../running.ts';
import { holdsWithin, until } from '../until.ts';
import type { BusyAddresses } from './busy-member.ts';
import { addressOf, type Cell, firstReport, nodeOptions, type Outcome, startRole } from './cell.ts';

const REQUESTS_PER_SECOND = 10;
const TIMEOUT_TURNS = 10;
const TIMEOUT_MIN_MS = 5_000;
/** For the members to open their connections, and later for the load to take effect before the cluster grows. */
const SETTLE_MS = 3_000;
/** The idle members share a process, which would be busy too if they all started at once. */
const START_INTERVAL_MS = 30;
const START_LIMIT_MS = 60_000;
const COMPLETE_LIMIT_MS = 15_000;

interface BusyMember extends BusyAddresses {
	readonly name: string;
	readonly running: Running;
}

export class Cluster {
	readonly #cell: Cell;
	readonly #script = process.argv[1]!;
	readonly #busy: BusyMember[] = [];
	readonly #idle: Mesh[] = [];
	readonly #deaths = new Set<string>();
	readonly #turnsMs: number[] = [];
	#started = 0;

	constructor(cell: Cell) {
		this.#cell = cell;
	}

	async measure(): Promise<Outcome> {
		const { members, growsTo } = this.#cell;
		await this.#start();
		await setTimeout(SETTLE_MS);
		await Promise.all(this.#busy.map((member) => this.#load(member)));
		const [answers] = await Promise.all([this.#sendRequests([...this.#idle]), growsTo && this.#grow(growsTo)]);
		const isComplete = (): boolean => this.#isComplete(growsTo ?? members);
		// Until the first false death, a cluster that grows may still be on its way.
		await holdsWithin(() => isComplete() || this.#deaths.size > 0, COMPLETE_LIMIT_MS);
		const turnsMs = this.#turnsMs.sort((a, b) => a - b);
		return {
			medianTurnMs: Math.round(quantile(turnsMs, 0.5) ?? 0),
			falseDeaths: this.#deaths.size,
			requests: answers.length,
			failed: answers.filter((isAnswered) => !isAnswered).length,
			isComplete: isComplete(),
		};
	}

	async #start(): Promise<void> {
		const { members, growsTo } = this.#cell;
		if (growsTo === undefined) await this.#addIdle();
		else await this.#addBusy();
		await this.#addBusy();
		while (this.#started < members) await Promise.all([this.#addIdle(), setTimeout(START_INTERVAL_MS)]);
		await until('the idle cluster is complete', () => this.#isComplete(members), START_LIMIT_MS);
	}

	get #seeds(): string[] {
		if (this.#cell.growsTo === undefined) return this.#idle.slice(0, 1).map(addressOf);
		return this.#busy.map(({ gossip }) => gossip);
	}

	async #addIdle(): Promise<void> {
		const mesh = await createMesh(nodeOptions(`idle-${this.#started++}`, this.#seeds, this.#cell));
		mesh.on('dead', ({ name, incarnation }) => this.#deaths.add(`${name} ${incarnation}`));
		this.#idle.push(mesh);
	}

	async #addBusy(): Promise<void> {
		const name = `busy-${this.#started++}`;
		const running = startRole(this.#script, { role: 'busy', cell: this.#cell, name, seeds: this.#seeds });
		running.child.on('message', (turnMs: number) => this.#turnsMs.push(turnMs));
		this.#busy.push({ name, running, ...(await firstReport<BusyAddresses>(running)) });
	}

	async #load({ running, httpPort }: BusyMember): Promise<void> {
		const { load } = this.#cell;
		if ('connections' in load) await firstReport(startRole(this.#script, { role: 'clients', port: httpPort, ...load }));
		running.child.send('work');
	}

	async #grow(size: number): Promise<void> {
		await setTimeout(SETTLE_MS);
		await Promise.all(Array.from({ length: size - this.#started }, () => this.#addIdle()));
	}

	/** The callers take turns. Resolves to whether each request was answered. */
	async #sendRequests(callers: readonly Mesh[]): Promise<boolean[]> {
		const { load, seconds } = this.#cell;
		// Each connection adds one request of 1 ms to a turn.
		const turnMs = 'turnMs' in load ? load.turnMs : load.connections;
		const timeoutMs = Math.max(TIMEOUT_MIN_MS, TIMEOUT_TURNS * turnMs);
		const answers: Promise<boolean>[] = [];
		const startedAt = performance.now();
		for (let sent = 0; sent < seconds * REQUESTS_PER_SECOND; sent++) {
			await setTimeout(Math.max(0, startedAt + (1_000 * sent) / REQUESTS_PER_SECOND - performance.now()));
			const { name } = this.#busy[sent % this.#busy.length]!;
			const reply = callers[sent % callers.length]!.request(name, 'get', undefined, { timeoutMs });
			answers.push(reply.then(Boolean, () => false));
		}
		return Promise.all(answers);
	}

	#isComplete(size: number): boolean {
		return this.#idle.every(({ readiness, members }) => readiness.ready && members.length === size);
	}
}
