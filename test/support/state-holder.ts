// A process whose nodes use state directories.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { onTestFinished } from 'vitest';
import { runInTest } from './run-in-test.ts';
import type { Running } from './running.ts';

const PROGRAM = fileURLToPath(new URL('./state-holder.mjs', import.meta.url));

/** Too long for the path of a socket. */
export const LONG_NAME: string = 'long'.repeat(40);

export interface StateHolder {
	readonly process: Running;
	/** Resolves to `started` once the node has written its state, or to the code of the error. */
	open(directory: string): Promise<string>;
}

/** `wrapper` is a command that runs its further arguments. */
export function stateHolder(...wrapper: readonly string[]): StateHolder {
	const [command, ...args] = [...wrapper, process.execPath, PROGRAM];
	const running = runInTest(command!, args, { stdin: true });
	const open = (directory: string): Promise<string> => {
		const { length } = running.lines;
		running.child.stdin!.write(`${directory}\n`);
		return running.until('the outcome of the start', () => running.lines[length]);
	};
	return { process: running, open };
}

/** Call it before the processes are started, so that it is deleted after they have ended. */
export function scratchDirectory(): string {
	const directory = mkdtempSync(join(tmpdir(), 'longbow-lock-'));
	onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
	return directory;
}
