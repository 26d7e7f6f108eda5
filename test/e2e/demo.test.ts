// The demo with real agents: start-up, keyboard commands, and clean-up on every kind of exit.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { afterEach, describe, expect, it } from 'vitest';
import { Demo } from '../../agent/demo/play.ts';
import { captured } from '../support/captured-terminal.ts';
import { BINARY, isRunning } from '../support/cli.ts';
import { until } from '../support/until.ts';

const ENV = { LONGBOW_GOSSIP_SUSPICION_TIMEOUT: '1s', LANG: 'C.UTF-8' };
let demo: ChildProcess | undefined;
afterEach(() => {
	demo?.kill('SIGKILL');
	demo = undefined;
});

function startDemo(...args: string[]): { child: ChildProcess; out: () => string } {
	const child = spawn(process.execPath, [BINARY, 'demo', ...args], {
		env: { PATH: process.env.PATH, ...ENV },
		stdio: ['ignore', 'pipe', 'inherit'],
	});
	demo = child;
	let out = '';
	child.stdout?.setEncoding('utf8').on('data', (text: string) => {
		out += text;
	});
	return { child, out: () => out };
}

function pids(text: string): number[] {
	return [...text.matchAll(/pid (\d+)/g)].map(([, pid]) => Number(pid));
}

describe('demo without a terminal', () => {
	it('converges, suggests commands, and leaves no process after SIGTERM', async () => {
		const { child, out } = startDemo();
		await until('the agents meet', () => out().includes('Ctrl-C stops everything.'));
		expect(out()).toMatch(/All 3 see each other \(\d+\.\ds\)\. One ring, fingerprint [0-9a-f]{16}\./);
		expect(out()).toMatch(/^ +demo-1 +● alive +127\.0\.0\.1:\d+ +\d+ +\d+\.\d+% +zone=b$/m);
		expect(out()).toContain('npx longbow-mesh members');
		expect(out()).toContain('"type":"MeshStatus"');
		expect(out()).not.toContain('\x1b');
		const agents = pids(out());
		expect(agents).toHaveLength(3);
		const [, dashboard = ''] = /dashboard.* (http:\S+)/.exec(out()) ?? [];
		expect(await (await fetch(dashboard, { headers: { accept: 'text/html' } })).text()).toContain('<html');
		const [metrics] = /http:\S+\/metrics/.exec(out()) ?? [];
		expect(await (await fetch(metrics as string)).text()).toMatch(/^gossip_active_members 3$/m);
		const ended = once(child, 'exit');
		child.kill('SIGTERM');
		expect(await ended).toEqual([0, null]);
		expect(out().trimEnd()).toMatch(/stopped 3 agents$/);
		expect(agents.filter(isRunning)).toEqual([]);
	});

	it('leaves no process when it is killed itself', async () => {
		const { child, out } = startDemo();
		await until('three agents run', () => pids(out()).length === 3);
		const agents = pids(out());
		child.kill('SIGKILL');
		await until('they end too', () => !agents.some(isRunning));
	});

	it('--json prints the logs of the agents as JSON lines', async () => {
		const { child, out } = startDemo('--json');
		await until('three are ready', () => out().match(/"event":"ready"/g)?.length === 3);
		const ended = once(child, 'exit');
		child.kill('SIGTERM');
		await ended;
		for (const line of out().trimEnd().split('\n')) expect(JSON.parse(line)).toHaveProperty('event');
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
			await printed(/killed demo-2.*\+\d\.\ds +◐ demo-2 +suspect +.*its keys do not move yet/s);
			await printed(/✕ demo-2 +dead.*% of keys move: demo-0 \+.*, demo-1 \+.*every key has an owner/s);
			play.press('2');
			await printed(/started demo-2.*● demo-2 +alive +it came back.*% of keys move: demo-2/s);
			play.press('n');
			await printed(/added demo-3.*● demo-3 +alive/s);
			play.press('g');
			await printed(/demo-2 was asked to leave.*○ demo-2 +left +it left gracefully/s);
			play.press('s');
			await printed(/froze demo-3.*◐ demo-3 +suspect.*● demo-3 +alive/s);
		} finally {
			stop.abort();
			await ended;
		}
		expect(out()).toMatch(/stopped 3 agents\n$/);
		expect(pids(out()).filter(isRunning)).toEqual([]);
	});
});
