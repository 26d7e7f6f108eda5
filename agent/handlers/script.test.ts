// Scripts in real shells: what they print, how they end, and that nothing of them is left behind.

import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { eventually, isRunning } from '../../test/support/cli.ts';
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
	it('gets input and variables, and its errors are part of the output', async () => {
		const options = { input: 'v2\n', env: { PATH: process.env.PATH, SERF_EVENT: 'user; exit 1' } };
		expect(await outputOf('read v; echo "$SERF_EVENT" "$v"; echo oops >&2', options)).toBe('user; exit 1 v2\noops\n');
	});

	it('need not read its input', async () => {
		expect(await outputOf('exec <&-; echo done', { input: 'x'.repeat(1_000_000) })).toBe('done\n');
	});

	it('keeps the end of a long output', async () => {
		expect(await run('seq 1 10000; printf end')).toMatchObject({ output: { length: 8_192 }, outputBytes: 48_897 });
	});

	it.each([
		['echo "no disk"; exit 3', 'exit code 3: no disk'],
		['kill -TERM $$', 'SIGTERM'],
		['no-such-program', expect.stringMatching(/^exit code 127: .*not found/)],
	])('that fails says how: %s', async (command, reason) => {
		expect(await run(command)).toEqual({ result: 'failed', reason });
	});

	it('fails where a variable cannot be passed', async () => {
		expect(await run('true', { env: { SERF_USER_EVENT: 'a\0b' } })).toMatchObject({ result: 'failed' });
	});

	it.each([
		['while it runs', 'sleep 60 & echo $! >&3; wait'],
		['although only what it started still runs', 'sleep 60 & echo $! >&3'],
	])('ends with all that it has started when its time is over, %s', async (_, command) => {
		const folder = await mkdtemp(join(tmpdir(), 'longbow-script-'));
		try {
			const outcome = await run(`exec 3>${folder}/pid; ${command}`, { timeoutMs: 500 });
			expect(outcome).toEqual({ result: 'overdue', reason: 'killed after 0.5 s' });
			const pid = Number(await readFile(`${folder}/pid`, 'utf8'));
			expect(pid).toBeGreaterThan(1);
			await eventually('the end of the sleep', () => (isRunning(pid) ? undefined : true), 20_000);
		} finally {
			await rm(folder, { recursive: true });
		}
	});

	it('can leave a server behind that has closed its output', async () => {
		const pid = Number(await outputOf('sleep 60 >/dev/null 2>&1 & echo $!'));
		expect(isRunning(pid)).toBe(true);
		process.kill(pid);
	});

	it('ends when the agent stops', async () => {
		const stopping = new AbortController();
		const ending = run('sleep 60', { signal: stopping.signal });
		stopping.abort();
		expect(await ending).toMatchObject({ result: 'overdue', reason: 'killed because the agent is stopping' });
	});
});
