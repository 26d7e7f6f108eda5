// A report of the chat service that takes 10 s, and is in progress at SIGTERM.

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { buildService, hasService } from '../service/built.ts';
import { freePort } from '../support/ports.ts';
import { runInTest } from '../support/run-in-test.ts';

/** Makes `addReport` take 10 s, and log its start and end. */
const SLOW_REPORT = `data:text/javascript,
	import fs from 'node:fs/promises'; import { syncBuiltinESMExports } from 'node:module';
	import { setTimeout } from 'node:timers/promises';
	const log = (msg) => console.log(JSON.stringify({ msg }));
	const { appendFile } = fs;
	fs.appendFile = async (...call) => {
		log('report starts'); await setTimeout(10000); await appendFile(...call); log('report ends');
	};
	syncBuiltinESMExports();`;

it.runIf(hasService())('finishes before the process leaves, and the other process runs the next one', async () => {
	const program = buildService();
	const DATA = mkdtempSync(join(tmpdir(), 'longbow-chat-'));
	onTestFinished(() => rmSync(DATA, { recursive: true }));
	const seed = await freePort();
	async function start(NAME: string, gossipPort: number) {
		const ports = { PORT: `${await freePort()}`, GOSSIP_PORT: `${gossipPort}`, MESH_SEEDS: `127.0.0.1:${seed}` };
		const env = { ...ports, NAME, DATA, DRAIN_MS: '0', REPORT_MS: '5000' };
		const running = runInTest(process.execPath, ['--import', SLOW_REPORT, program], { env, title: NAME });
		await running.until('it listens', () => running.printed.includes('listening'), 60_000);
		return running;
	}
	const both = [await start('chat-1', seed), await start('chat-2', await freePort())];
	const next = new Promise<number>((resolve) => {
		for (const [at, each] of both.entries()) each.onLine((line) => line.includes('report starts') && resolve(at));
	});
	const at = await next;
	const [runner, other] = [both[at]!, both[1 - at]!];
	const [linesBefore, otherBefore] = [runner.lines.length, other.lines.length];

	runner.signal('SIGTERM');
	expect(await runner.closed).toBe(0);
	const log = runner.lines.slice(linesBefore).map((line) => JSON.parse(line));
	expect(log.filter(({ event }) => event === undefined).map(({ msg }) => msg)).toEqual(['report ends', 'stopped']);
	const reports = readFileSync(join(DATA, 'reports.jsonl'), 'utf8').trimEnd().split('\n');
	expect(JSON.parse(reports.at(-1)!).by).toBe(`chat-${at + 1}`);
	await other.until('the next one starts', () => other.lines.slice(otherBefore).join().includes('report starts'));
});
