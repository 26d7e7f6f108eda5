// Starts child processes that are killed when the current test ends.

import { afterEach } from 'vitest';
import { Running, type RunningOptions } from './running.ts';

const started: Running[] = [];
afterEach(() => Promise.all(started.splice(0).map((each) => each.end())));

export function runInTest(command: string, args: readonly string[], options?: RunningOptions): Running {
	const running = new Running(command, args, options);
	started.push(running);
	return running;
}
