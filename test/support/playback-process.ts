// Runs `sim --open` or `replay --open` in a child process.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { BINARY } from './cli.ts';
import { until } from './until.ts';

export interface PlaybackProcess {
	/** The dashboard URL. */
	readonly url: string;
	/** stdout and stderr so far. */
	output(): string;
	/** Interrupts the process as Ctrl-C does, and resolves to its exit code. */
	end(): Promise<number | null>;
}

/** Starts a playback and waits for its URL. Kills the process on failure. */
export async function startPlayback(args: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<PlaybackProcess> {
	const child = spawn(process.execPath, [BINARY, ...args], {
		env: { PATH: process.env.PATH, LANG: 'C.UTF-8', ...env },
	});
	const exit = once(child, 'exit');
	let output = '';
	for (const stream of [child.stdout, child.stderr]) {
		stream.setEncoding('utf8').on('data', (text: string) => {
			output += text;
		});
	}
	try {
		const url = await until(
			`${args.join(' ')} serves`,
			() => {
				if (child.exitCode !== null) throw new Error(`it ended with ${child.exitCode}:\n${output}`);
				return /(http:\/\/127\.0\.0\.1:\d+\/[^\s"]*)/.exec(output)?.[1];
			},
			60_000,
		);
		return {
			url,
			output: () => output,
			end: async () => {
				child.kill('SIGINT');
				const [code] = await exit;
				return code;
			},
		};
	} catch (error) {
		child.kill('SIGKILL');
		throw error;
	}
}
