// Handler scripts in a real shell: output, exit status and process cleanup.

import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { isRunning } from '../../test/support/cli.ts';
import { until } from '../../test/support/until.ts';
import { runScript, type ScriptOptions } from './script.ts';

const run = (command: string, options: Partial<ScriptOptions> = {}) =>
	runScript(command, {
		env: { PATH: process.env.PATH },
		input: '',
		timeoutMs: 20_000,
		signal: new AbortController().signal,
		...options,
	});

async function outputOf(command: string, options?: Partial<ScriptOptions>): Promise<string> {
	const outcome = await run(command, options);
	return outcome.result === 'ok' ? Buffer.from(outcome.output).toString() : JSON.stringify(outcome);
}

describe('a script', () => {
	it('receives stdin and variables, and its stderr is merged into the output', async () => {
		const options = { input: 'v2\n', env: { PATH: process.env.PATH, SERF_EVENT: 'user; exit 1' } };
		expect(await outputOf('read v; echo "$SERF_EVENT" "$v"; echo oops >&2', options)).toBe('user; exit 1 v2\noops\n');
	});

	it('need not read its input', async () => {
		expect(await outputOf('exec <&-; echo done', { input: 'x'.repeat(1_000_000) })).toBe('done\n');
	});

	it('has long output truncated to its tail', async () => {
		expect(await run('seq 1 10000; printf end')).toMatchObject({ output: { length: 8_192 }, outputBytes: 48_897 });
	});

	it.each([
		['echo "no disk"; exit 3', 'exit code 3: no disk'],
		['kill -TERM $$', 'SIGTERM'],
		['no-such-program', expect.stringMatching(/^exit code 127: .*not found/)],
	])('reports the reason for a failure: %s', async (command, reason) => {
		expect(await run(command)).toEqual({ result: 'failed', reason });
	});

	it('fails if a variable cannot be passed', async () => {
		expect(await run('true', { env: { SERF_USER_EVENT: 'a\0b' } })).toMatchObject({ result: 'failed' });
	});

	it.each([
		['while it runs', 'sleep 60 & echo $! >&3; wait'],
		['even if only a child still runs', 'sleep 60 & echo $! >&3'],
	])('is killed with its child processes on timeout, %s', async (_, command) => {
		const directory = await mkdtemp(join(tmpdir(), 'longbow-script-'));
		try {
			const outcome = await run(`exec 3>${directory}/pid; ${command}`, { timeoutMs: 500 });
			expect(outcome).toEqual({ result: 'overdue', reason: 'killed after 0.5 s' });
			const pid = Number(await readFile(`${directory}/pid`, 'utf8'));
			expect(pid).toBeGreaterThan(1);
			await until('the end of the sleep', () => !isRunning(pid), 20_000);
		} finally {
			await rm(directory, { recursive: true });
		}
	});

	it('can start a background process that has closed its output', async () => {
		const pid = Number(await outputOf('sleep 60 >/dev/null 2>&1 & echo $!'));
		expect(isRunning(pid)).toBe(true);
		process.kill(pid);
	});

	it('is killed when the agent stops', async () => {
		const stopping = new AbortController();
		const ending = run('sleep 60', { signal: stopping.signal });
		stopping.abort();
		expect(await ending).toMatchObject({ result: 'overdue', reason: 'killed because the agent is stopping' });
	});
});
