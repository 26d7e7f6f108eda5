// Controls the successive processes of one member, in the network namespace of its host.

import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { readJournal } from '../../../src/journal/index.ts';
import type { Host } from '../../netns/support/namespaces.ts';
import { Running } from '../../support/running.ts';
import { check, type Ledger } from './ledger.ts';
import type { Command, Report, ServiceOptions, Snapshot } from './protocol.ts';

const TIMEOUT_MS = 20_000;
/** Small, so that journals rotate. */
const JOURNAL_BYTES = 1_048_576;
/** Short, so that the run shows whether members are forgotten. */
const TOMBSTONES = { tombstoneMs: 60_000, silentTombstoneMs: 30_000 };

/** What all members share. */
export interface Deployment {
	readonly directory: string;
	readonly ledger: Ledger;
	readonly seeds: readonly string[];
	key: string;
}

export class ServiceProcess {
	readonly name: string;
	readonly host: Host;
	readonly tags: Readonly<Record<string, string>>;
	readonly #deployment: Deployment;
	readonly #path: string;
	#child!: ChildProcess;
	#starts = 0;

	constructor(deployment: Deployment, name: string, host: Host, tags: ServiceProcess['tags']) {
		this.#deployment = deployment;
		this.#path = join(deployment.directory, name);
		this.name = name;
		this.host = host;
		this.tags = tags;
	}

	get id(): string {
		return `${this.name}#${this.#starts}`;
	}

	async start(): Promise<void> {
		const { directory, ledger, seeds, key } = this.#deployment;
		if (this.#starts++ > 0) ledger.restarted.add(this.name);
		const { id, name, tags } = this;
		const journal = { path: `${this.#path}.lbj`, maxBytes: JOURNAL_BYTES };
		const options: ServiceOptions = { id, key, name, tags, seeds, journal, stateDir: this.#path, ...TOMBSTONES };
		const program = join(directory, 'service.mjs');
		const command = [process.execPath, '--expose-gc', '--no-warnings', program, JSON.stringify(options)];
		const running = new Running('ip', ['netns', 'exec', this.host.namespace, ...command], { title: id, stdin: true });
		const { child } = running;
		child.stderr!.on('data', (text: string) => process.stderr.write(text));
		this.#child = child;
		child.stdin!.on('error', (error) => ledger.violations.push(`[no-uncaught-error] ${id} has exited: ${error}`));
		child.on('close', () => ledger.exited(id));
		running.onLine((line) => {
			const report: Report = JSON.parse(line);
			if (report.type === 'snapshot') child.emit('snapshot', report);
			else ledger.note(id, report);
			if (['start', 'end', 'warning'].includes(report.type)) appendFileSync(`${this.#path}.log`, `${id} ${line}\n`);
		});
		await this.request();
	}

	async request(command: Command = { type: 'snapshot' }): Promise<Snapshot> {
		this.#child.stdin!.write(`${JSON.stringify(command)}\n`);
		return (await this.#next('snapshot', 'no-uncaught-error')) as Snapshot;
	}

	async pause(ms: number): Promise<void> {
		this.#child.kill('SIGSTOP');
		await sleep(ms);
		this.#deployment.ledger.suspended(this.id);
		this.#child.kill('SIGCONT');
	}

	async kill(): Promise<void> {
		this.#child.kill('SIGKILL');
		await this.#next('close', 'no-uncaught-error');
		this.#readJournal();
	}

	async leave(): Promise<void> {
		this.#child.stdin!.end();
		const code = await this.#next('close', 'leave-releases-all');
		check('no-uncaught-error', code === 0, `${this.id} exited with ${code}`);
		this.#readJournal();
	}

	/** The reader validates each record. */
	#readJournal(): void {
		Array.from(readJournal(readFileSync(`${this.#path}.lbj`)).records);
	}

	async #next(event: string, invariant: string): Promise<unknown> {
		const values = await once(this.#child, event, { signal: AbortSignal.timeout(TIMEOUT_MS) }).catch(() => undefined);
		check(invariant, values !== undefined, `no ${event} of ${this.id}, whose exit code is ${this.#child.exitCode}`);
		return values?.[0];
	}
}
