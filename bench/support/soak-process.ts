// The parent's handle for a soak test process: collects its reports and sends it commands.

import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { end, forkRole } from './fork.ts';
import type { Sample, SoakNodeCommand, SoakNodeMessage, SoakNodeRole } from './soak-node.ts';

export class SoakProcess {
	readonly name: string;
	readonly child: ChildProcess;
	readonly samples: { readonly at: number; readonly sample: Sample }[] = [];
	readonly faults: string[] = [];
	/** Called for each member that dies in this node's view. */
	onDeath: (member: string) => void = () => undefined;
	/** The `performance.now()` at which it became ready. */
	readyAt = Number.POSITIVE_INFINITY;
	readonly ready: Promise<string>;
	/** Set when the process is killed or asked to leave, so that its exit is expected. */
	ending = false;
	#view: ((view: string) => void) | undefined;

	constructor(role: SoakNodeRole) {
		this.name = role.name;
		let settle: (address: string) => void = () => undefined;
		this.child = forkRole(role, (message: SoakNodeMessage) => this.#take(message, settle));
		this.ready = new Promise((resolve, reject) => {
			settle = resolve;
			this.child.once('exit', (code, signal) => {
				if (!this.ending) this.faults.push(`${this.name} exited unexpectedly: ${code ?? signal}`);
				reject(new Error(`${this.name} ended before it was ready`));
			});
		});
		// Avoid an unhandled rejection: an early exit is also recorded in `faults`.
		this.ready.catch(() => undefined);
	}

	async view(): Promise<string> {
		const view = new Promise<string>((resolve) => {
			this.#view = resolve;
		});
		this.#ask('view');
		return view;
	}

	setTags(tags: Readonly<Record<string, string>>): void {
		this.#ask({ tags });
	}

	async leave(): Promise<void> {
		this.ending = true;
		const gone = once(this.child, 'exit');
		this.#ask('leave');
		await gone;
	}

	async kill(): Promise<void> {
		this.ending = true;
		await end(this.child);
	}

	#ask(asked: SoakNodeCommand): void {
		if (this.child.connected) this.child.send(asked);
	}

	#take(message: SoakNodeMessage, ready: (address: string) => void): void {
		const at = performance.now();
		if (message.type === 'ready') {
			this.readyAt = at;
			ready(message.address);
		} else if (message.type === 'sample') this.samples.push({ at, sample: message.sample });
		else if (message.type === 'dead') this.onDeath(message.member);
		else if (message.type === 'fault') this.faults.push(`${this.name}: ${message.text}`);
		else this.#view?.(message.view);
	}
}
