// Runs a program under its own PM2 daemon, with the flags of the manual.

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { repository } from '../package/installed.ts';
import { freePort, freePorts } from './ports.ts';
import { Running } from './running.ts';
import { blockOf } from './samples.ts';

export const WORKERS = 2;
const PM2 = join(repository, 'test/tools/node_modules/pm2/bin/pm2');
/** Without these, PM2 reports its version to a server on the internet. */
const OFFLINE = { PM2_DISCRETE_MODE: 'true', PM2_DISABLE_VERSION_CHECK: 'true' };

export interface Pm2 {
	readonly url: string;
	reload(): Promise<void>;
	/** Each worker that a reload has replaced must have exited by itself, and none may have printed anything. */
	expectCleanExits(): Promise<void>;
}

interface Pm2Options {
	readonly variables?: NodeJS.ProcessEnv;
}

export async function startPm2(program: string, { variables }: Pm2Options = {}): Promise<Pm2> {
	const flags = /^pm2 start service\.js (.*)$/m
		.exec(blockOf('docs/services/frameworks.md', 'pm2 start'))![1]!
		.split(' ');
	const home = mkdtempSync(join(tmpdir(), 'longbow-pm2-'));
	const ports = { PORT: `${await freePort()}`, GOSSIP_PORT: `${await freePorts(2 * WORKERS)}` };
	const env = { PATH: process.env.PATH, ...OFFLINE, PM2_HOME: home, ...ports, ...variables };
	const pm2 = (...args: string[]): Running => new Running(process.execPath, [PM2, ...args], { env, title: 'pm2' });
	const log = join(home, 'workers.log');
	const daemon = pm2('start', program, ...flags, '--no-daemon', '--merge-logs', '--log', log);
	onTestFinished(async ({ task }) => {
		if (task.result?.state === 'fail') console.error(daemon.output);
		await daemon.end('SIGINT');
		rmSync(home, { recursive: true });
	});
	let replaced = 0;
	return {
		url: `http://127.0.0.1:${ports.PORT}`,
		async reload() {
			const reload = pm2('reload', 'all');
			expect(await reload.closed, reload.output).toBe(0);
			replaced += WORKERS;
		},
		async expectCleanExits() {
			const exits = (): string[] => daemon.printed.match(/(?<=PM2 log: App \S+ exited ).*/g) ?? [];
			await daemon.until('PM2 has logged the exits', () => exits().length >= replaced);
			// The log comes first, because it explains an exit code.
			expect(readFileSync(log, 'utf8')).toBe('');
			expect(exits()).toEqual(Array(replaced).fill('with code [0] via signal [SIGINT]'));
		},
	};
}
