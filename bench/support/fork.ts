// Forks the benchmark script with a role, so that one file can contain both the parent and the child code.

import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import type { HostNetwork } from './host-network.ts';

const ROLE = 'LONGBOW_BENCH_ROLE';

/** Returns this process's role, or undefined in the parent. */
export function role<T>(): T | undefined {
	const text = process.env[ROLE];
	if (text === undefined) return undefined;
	// Exit with the parent, to leave no orphans.
	process.once('disconnect', () => process.exit());
	return JSON.parse(text) as T;
}

/** Returns the environment that gives a child process this role. */
export function roleEnvironment(given: object): NodeJS.ProcessEnv {
	return { ...process.env, [ROLE]: JSON.stringify(given) };
}

/** Sends an IPC message to the parent. */
export function sendToParent(message: object): void {
	process.send?.(message);
}

const forks = new Set<ChildProcess>();
process.once('exit', () => {
	for (const child of forks) child.kill('SIGKILL');
});

/** Forks the current script with a role. */
export function forkRole<ChildMessage extends object>(
	given: object,
	receive: (message: ChildMessage) => void,
	script = process.argv[1] as string,
	network?: HostNetwork,
): ChildProcess {
	const node = { command: process.execPath, args: process.execArgv };
	const { command, args } = network?.inside(node) ?? node;
	const child = fork(script, { env: roleEnvironment(given), execPath: command, execArgv: [...args] });
	forks.add(child);
	child.once('exit', () => forks.delete(child));
	child.on('message', (message) => receive(message as ChildMessage));
	return child;
}

/** Forks a script with a role, and ends it after its first message. */
export async function ask<Answer extends object>(given: object, script?: string): Promise<Answer> {
	const child = forkRole(given, () => undefined, script);
	const answer = await new Promise<Answer>((resolve, reject) => {
		child.once('message', resolve);
		child.once('close', (code) =>
			reject(new Error(`the measured process exited with code ${code} before it answered`)),
		);
	});
	await end(child);
	return answer;
}

/** Sends SIGKILL and waits for the process to exit. */
export async function end(child: ChildProcess): Promise<void> {
	if (child.exitCode !== null || child.signalCode !== null) return;
	child.kill('SIGKILL');
	await once(child, 'exit');
}

/** Reads the system's monotonic clock in milliseconds, which is comparable across processes. */
export function machineMs(): number {
	return Number(process.hrtime.bigint()) / 1e6;
}
