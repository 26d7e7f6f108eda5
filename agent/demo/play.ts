// Runs the demo: starts three agents, prints what happens to them, and handles key presses.

import { setTimeout as delay } from 'node:timers/promises';
import { plural, shellWord } from '../../src/base/index.ts';
import { CliError } from '../cli/errors.ts';
import { memberColumns, memberRows } from '../cli/member-rows.ts';
import { tableLines } from '../cli/table.ts';
import type { Terminal } from '../cli/terminal.ts';
import { type ClusterView, DemoCluster } from './cluster.ts';
import { addrFlag, FREEZE_SECONDS, helpLines } from './help.ts';
import { CAN_FREEZE, type DemoNode, type LogLine } from './node.ts';
import { Screen } from './screen.ts';
import { eventText, movedText, type Shares, sharesOf } from './story.ts';

const NODES = 3;
const CONVERGE_MS = 20_000;
const POLL_MS = 500;
const INDENT = '      ';

export interface DemoOptions {
	/** Entry script of the agent processes. */
	readonly binary: string;
	/** Prints the log lines of the agents unchanged. */
	readonly json: boolean;
	readonly stop: AbortSignal;
}

export class Demo {
	readonly #terminal: Terminal;
	readonly #screen: Screen;
	readonly #json: boolean;
	readonly #cluster: DemoCluster;
	readonly #stop: AbortSignal;
	/** Time of the last key press, or the start. Shown times count from here. */
	#since = performance.now();
	#keyed = false;
	#active = false;
	#shares: Shares = new Map();

	constructor(terminal: Terminal, options: DemoOptions) {
		this.#terminal = terminal;
		this.#screen = new Screen(terminal);
		this.#json = options.json;
		this.#stop = options.stop;
		this.#cluster = new DemoCluster(options.binary, {
			onLog: (node, line) => this.#onLog(node, line),
			onExit: (node, expected, stderr) => this.#onExit(node, expected, stderr),
		});
	}

	/** Runs until stopped, and always stops the agents at the end. @throws {CliError} if an agent does not start. */
	async run(): Promise<void> {
		try {
			this.#print('', `${INDENT}longbow-mesh demo: three agents on this host`, '');
			await this.#startAll();
			if (!this.#stop.aborted) await this.#awaitConvergence();
			this.#active = true;
			await this.#watch();
		} finally {
			this.#active = false;
			const stopped = await this.#cluster.stop();
			this.#screen.end();
			this.#print(`stopped ${plural(stopped, 'agent')}`);
		}
	}

	/** Handles a key press; ignored until the agents have found each other. */
	press(key: string): void {
		if (!this.#active) return;
		const numbered = /^\d$/.test(key) ? this.#cluster.nodes[Number(key)] : undefined;
		if (numbered) this.#do(() => (numbered.running ? this.#kill(numbered) : this.#start(numbered, 'started')));
		else if (key === 's' && CAN_FREEZE) this.#withVictim((node) => this.#freeze(node));
		else if (key === 'g') this.#withVictim((node) => this.#leave(node));
		else if (key === 'n') this.#do(async () => this.#start(await this.#cluster.add(), 'added'));
		else if (key === '?' || key === 'h') this.#print(...this.#help());
	}

	async #startAll(): Promise<void> {
		for (let i = 0; i < NODES; i++) await this.#cluster.add();
		for (const line of this.#cluster.replacedPorts) this.#print(`${INDENT}${line}`);
		await Promise.all(this.#cluster.nodes.map((node) => this.#start(node, undefined)));
	}

	async #start(node: DemoNode, verb: string | undefined): Promise<void> {
		if (verb) this.#print(`${INDENT}${verb} ${node.name}`);
		try {
			await node.start();
		} catch (error) {
			if (this.#stop.aborted) return;
			const why = error instanceof Error ? error.message.replaceAll('\n', '\n  ') : String(error);
			throw new CliError(`${node.name} does not start`, { code: 'DEMO_START', cause: error, why });
		}
		const { gossip } = node.ports;
		const line = `${this.#terminal.glyph('alive')} ${node.name}   gossip ${gossip}   status ${node.ports.status}   metrics ${node.metricsUrl}   pid ${node.pid}`;
		this.#print(`${this.#clock()} ${line}`);
	}

	async #awaitConvergence(): Promise<void> {
		const started = performance.now();
		const fingerprint = await this.#cluster.converged(CONVERGE_MS);
		if (fingerprint === undefined) {
			throw new CliError('the agents did not find each other', {
				code: 'DEMO_APART',
				why: `They had ${CONVERGE_MS / 1_000}s. A firewall may block UDP on the loopback interface.`,
			});
		}
		const took = ((performance.now() - started) / 1_000).toFixed(1);
		this.#print(`${this.#clock()} All ${NODES} see each other (${took}s). One ring, fingerprint ${fingerprint}.`, '');
		const view = await this.#cluster.view();
		if (view) this.#shares = sharesOf(view.ring);
		if (view && !this.#terminal.isTTY) this.#print(...this.#table(view), '');
		this.#print(...this.#help());
	}

	#help(): string[] {
		const lines = helpLines(this.#cluster.nodes[0]!, this.#terminal.isTTY);
		return [...lines.map((line) => INDENT + line), ''];
	}

	/** Updates the table until the demo is stopped. */
	async #watch(): Promise<void> {
		while (!this.#stop.aborted) {
			const view = await this.#cluster.view();
			if (view && !this.#json) this.#screen.show(['', ...this.#table(view)]);
			// The wait rejects when the signal aborts, which is the normal end.
			await delay(POLL_MS, undefined, { signal: this.#stop }).catch(() => undefined);
		}
	}

	#table(view: ClusterView): string[] {
		const shares = sharesOf(view.ring);
		const rows = memberRows({ members: view.members, shares });
		const columns = memberColumns('demo', Date.now());
		return tableLines(columns, rows, this.#terminal).map((line) => INDENT + line);
	}

	async #kill(node: DemoNode): Promise<void> {
		this.#print(`${INDENT}killed ${node.name} (pid ${node.pid})`);
		node.kill();
	}

	async #freeze(node: DemoNode): Promise<void> {
		this.#print(`${INDENT}froze ${node.name} (pid ${node.pid}) for ${FREEZE_SECONDS}s`);
		await node.freeze(FREEZE_SECONDS);
	}

	async #leave(node: DemoNode): Promise<void> {
		this.#print(`${INDENT}${node.name} was asked to leave`);
		await node.leave();
	}

	#withVictim(act: (node: DemoNode) => Promise<void>): void {
		const { victim } = this.#cluster;
		if (victim) this.#do(() => act(victim));
		else this.#print(`${INDENT}only one agent is left; press n to start another one`);
	}

	#do(act: () => Promise<void>): void {
		this.#since = performance.now();
		this.#keyed = true;
		act().catch((error: unknown) => this.#print(`${INDENT}${error instanceof Error ? error.message : String(error)}`));
	}

	#onLog(node: DemoNode, line: LogLine): void {
		if (this.#json) this.#terminal.json(line);
		if (!this.#active || node !== this.#cluster.observer) return;
		const text = eventText(line, this.#terminal);
		if (text === undefined) return;
		this.#print(`${this.#clock()} ${text}`);
		if (line.event === 'state') this.#printMoves(line);
	}

	// The view already contains the key ranges after the event.
	#printMoves(line: LogLine): void {
		const report = async (): Promise<void> => {
			const view = await this.#cluster.view();
			if (!view) return;
			const after = sharesOf(view.ring);
			const moved = movedText(this.#shares, after);
			this.#shares = after;
			if (moved) this.#print(`${INDENT}  ${moved}`);
			if (line.to === 'dead' && line.member) {
				this.#print(
					`${INDENT}  Explanation: npx longbow-mesh why ${shellWord(line.member)}${addrFlag(view.observer)}`,
					`${INDENT}  Press ${line.member.replace(/\D/g, '')} to restart it.`,
				);
			}
		};
		report().catch((error: unknown) => this.#print(`${INDENT}${String(error)}`));
	}

	#onExit(node: DemoNode, expected: boolean, stderr: string): void {
		if (expected || !this.#active) return;
		this.#print(`${INDENT}${node.name} exited unexpectedly${stderr ? `: ${stderr}` : ''}`);
	}

	#print(...lines: readonly string[]): void {
		if (!this.#json) this.#screen.print(...lines);
	}

	#clock(): string {
		const seconds = ((performance.now() - this.#since) / 1_000).toFixed(1);
		return (this.#keyed ? `+${seconds}s` : `${seconds}s`).padEnd(INDENT.length - 1);
	}
}
