// The demo with real agents: start-up, keyboard commands, and clean-up on every kind of exit.

import { describe, expect, it } from 'vitest';
import { Demo } from '../../agent/demo/play.ts';
import { captured } from '../support/captured-terminal.ts';
import { BINARY, cliEnv, isRunning } from '../support/cli.ts';
import { runInTest } from '../support/run-in-test.ts';
import type { Running } from '../support/running.ts';
import { until } from '../support/until.ts';

const ENV = { LONGBOW_GOSSIP_SUSPICION_TIMEOUT: '1s', LANG: 'C.UTF-8' };

function startDemo(...args: string[]): Running {
	return runInTest(process.execPath, [BINARY, 'demo', ...args], { env: cliEnv(ENV) });
}

function pids(text: string): number[] {
	return [...text.matchAll(/pid (\d+)/g)].map(([, pid]) => Number(pid));
}

/** Unlike `isRunning`, this stays true until the parent has noticed the exit. */
function exists(pid: number): boolean {
	try {
		return process.kill(pid, 0);
	} catch {
		return false;
	}
}

describe('demo without a terminal', () => {
	it('converges, suggests commands, and leaves no process after SIGTERM', async () => {
		const demo = startDemo();
		await demo.until('the agents meet', () => demo.stdout.includes('Ctrl-C stops everything.'));
		expect(demo.stdout).toMatch(/All 3 see each other \(\d+\.\ds\)\. One ring, fingerprint [0-9a-f]{16}\./);
		expect(demo.stdout).toMatch(/^ +NAME +STATE +ADDRESS +KEYS +TAGS$/m);
		expect(demo.stdout).toMatch(/^ +demo-1 +● alive +127\.0\.0\.1:\d+ +\d+\.\d+% +zone=b$/m);
		expect(demo.stdout).toContain('npx longbow-mesh members');
		expect(demo.stdout).toContain('"type":"MeshStatus"');
		expect(demo.stdout).not.toContain('\x1b');
		const agents = pids(demo.stdout);
		expect(agents).toHaveLength(3);
		const [, dashboard = ''] = /dashboard.* (http:\S+)/.exec(demo.stdout) ?? [];
		expect(await (await fetch(dashboard, { headers: { accept: 'text/html' } })).text()).toContain('<html');
		const [metrics] = /http:\S+\/metrics/.exec(demo.stdout) ?? [];
		expect(await (await fetch(metrics as string)).text()).toMatch(/^gossip_active_members 3$/m);
		demo.signal('SIGTERM');
		expect(await demo.closed).toBe(0);
		expect(demo.stdout.trimEnd()).toMatch(/stopped 3 agents$/);
		expect(agents.filter(isRunning)).toEqual([]);
	});

	it('sends no signal that Windows lacks when it stops there', async () => {
		const asOnWindows = `import { ChildProcess } from 'node:child_process';
			Object.defineProperty(process, 'platform', { value: 'win32' });
			const { kill } = ChildProcess.prototype;
			ChildProcess.prototype.kill = function (signal) {
				return kill.call(this, signal === 'SIGKILL' ? signal : 'unknown');
			};`;
		const args = ['--import', `data:text/javascript,${encodeURIComponent(asOnWindows)}`, BINARY, 'demo'];
		const demo = runInTest(process.execPath, args, { env: cliEnv(ENV) });
		await demo.until('the agents meet', () => demo.stdout.includes('Ctrl-C stops everything.'));
		expect(await demo.end('SIGTERM')).toBe(0);
	});

	it('leaves no process when it is killed itself', async () => {
		const demo = startDemo();
		await demo.until('three agents run', () => pids(demo.stdout).length === 3);
		const agents = pids(demo.stdout);
		demo.signal('SIGKILL');
		await until('they end too', () => !agents.some(isRunning));
	});

	it('--json prints the logs of the agents as JSON lines', async () => {
		const demo = startDemo('--json');
		await demo.until('three are ready', () => demo.stdout.match(/"event":"ready"/g)?.length === 3);
		demo.signal('SIGTERM');
		await demo.closed;
		for (const line of demo.stdout.trimEnd().split('\n')) expect(JSON.parse(line)).toHaveProperty('event');
	});
});

describe('demo keys', () => {
	it('kill, restart, freeze, add and remove agents, and print the resulting events', async () => {
		Object.assign(process.env, ENV);
		const stop = new AbortController();
		const { terminal, out } = captured({ env: { LANG: 'C.UTF-8' } });
		const play = new Demo(terminal, { binary: BINARY, json: false, stop: stop.signal });
		const ended = play.run();
		const printed = (pattern: RegExp): Promise<true> => until(`${pattern} in ${out()}`, () => pattern.test(out()));
		try {
			await printed(/All 3 see each other.*Ctrl-C/s);
			play.press('2');
			await printed(
				/killed demo-2.*\+\d\.\ds +◐ demo-2 +suspect +(its port refuses connections|it does not answer( demo-1)?)\n/s,
			);
			await printed(/✕ demo-2 +dead.*% of keys move: demo-0 \+.*, demo-1 \+.*every key has an owner/s);
			play.press('2');
			await printed(/started demo-2.*● demo-2 +alive +it came back.*% of keys move: demo-2/s);
			play.press('0');
			await printed(/killed demo-0.*longbow-mesh why demo-0 --addr /s);
			play.press('0');
			await printed(/started demo-0.*● demo-0 +alive +it came back.*% of keys move: demo-0/s);
			play.press('n');
			await printed(/added demo-3.*● demo-3 +alive/s);
			play.press('g');
			await printed(/demo-2 was asked to leave.*○ demo-2 +left +it left gracefully/s);
			play.press('s');
			await printed(/froze demo-3.*◐ demo-3 +suspect.*● demo-3 +alive/s);
			// An agent announces its leave before it exits, and the demo counts the processes that it stops.
			await until('demo-2 has exited', () => new Set(pids(out()).filter(exists)).size === 3);
		} finally {
			stop.abort();
			await ended;
		}
		expect(out()).toMatch(/stopped 3 agents\n$/);
		expect(pids(out()).filter(isRunning)).toEqual([]);
	});
});
