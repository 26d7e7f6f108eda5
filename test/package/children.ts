// Tracks the child processes of a test and kills them when it ends.

import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';

export class Children {
	readonly #running: ChildProcess[] = [];

	constructor() {
		process.once('exit', () => {
			for (const child of this.#running) child.kill('SIGKILL');
		});
	}

	add<C extends ChildProcess>(child: C): C {
		this.#running.push(child);
		return child;
	}

	/** Kills the processes that are still running. Call it in `afterEach`. */
	async end(): Promise<void> {
		const gone = this.#running.splice(0).map(async (child) => {
			if (child.exitCode !== null || child.signalCode !== null) return;
			child.kill('SIGKILL');
			await once(child, 'exit');
		});
		await Promise.all(gone);
	}
}
