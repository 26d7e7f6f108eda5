// Runs `sim --open` or `replay --open` in a child process.

import { BINARY, cliEnv } from './cli.ts';
import { Running } from './running.ts';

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
	const running = new Running(process.execPath, [BINARY, ...args], { env: cliEnv(env) });
	const findUrl = (): string | undefined => /http:\/\/127\.0\.0\.1:\d+\/[^\s"]*/.exec(running.printed)?.[0];
	try {
		const url = await running.until(`${args.join(' ')} serves`, findUrl, 60_000);
		return { url, output: () => running.printed, end: () => running.end('SIGINT') };
	} catch (error) {
		await running.end();
		throw error;
	}
}
