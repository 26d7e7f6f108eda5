// The agent reads a pipe to its end and only once, and a file of many lines fits into a small heap.

import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { startAgentProcess } from '../support/agent-process.ts';
import { BINARY } from '../support/cli.ts';
import { until } from '../support/until.ts';

const directory = mkdtempSync(join(tmpdir(), 'longbow-files-'));
afterAll(() => rmSync(directory, { recursive: true }));

function pipe(name: string, parts: readonly string[]): string {
	const path = join(directory, name);
	execFileSync('mkfifo', [path]);
	void writeFile(path, parts);
	return path;
}

it('an agent takes all keys from a pipe, and keeps them and its token through a reload', async () => {
	const keys = [1, 2].map((byte) => `${Buffer.alloc(32, byte).toString('base64')}\n`);
	const env = { LONGBOW_GOSSIP_KEYS_FILE: pipe('keys', keys), LONGBOW_ADMIN_TOKEN_FILE: pipe('token', ['word']) };
	const agent = await startAgentProcess('a', { env, args: ['--config', pipe('config', ['logLevel: info'])] });
	onTestFinished(() => agent.end());
	agent.child.kill('SIGHUP');
	await until('it has reloaded', () => agent.log.join().includes('nothing has changed'));
	expect(agent.log.filter((line) => line.includes('"level":"error"'))).toEqual([]);
	const list = execFileSync(process.execPath, [BINARY, 'keys', 'list', '--addr', agent.status], { encoding: 'utf8' });
	expect(list.match(/\b[\da-f]{4}\b/g)).toHaveLength(2);
});

it.each([
	['2 million line ends of Windows', 'agent --print-config --config', () => `log: text${'\r\n'.repeat(2e6)}`, 'limit'],
	['4 million empty lines', 'agent --print-config --config', () => `LONGBOW_LOG=a${'\n'.repeat(4e6)}`, 'limit'],
	['a quoted value of 4 MB', 'agent --print-config --config', () => `nodeId: "${'a'.repeat(4e6)}"`, 'must be'],
	['2 million escapes', 'agent --print-config --config', () => `LONGBOW_LOG=${'\\a'.repeat(2e6)}`, 'limit'],
	['a scenario of 11 million lines', 'sim --scenario', () => `[${'1,\r\n'.repeat(11e6)}1]`, 'limit'],
])('%s: rejected within a heap of 64 MiB', (_, command, text, problem) => {
	const path = join(directory, 'large');
	writeFileSync(path, text());
	const args = ['--max-old-space-size=64', BINARY, ...command.split(' '), path];
	const { status, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
	expect([status, stderr]).toEqual([2, expect.stringContaining(problem)]);
});
