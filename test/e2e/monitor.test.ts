// `monitor` in a real terminal: drawing, resizing, reconnecting, and restoring the terminal on every exit.

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { type AgentProcess, startAgentProcess } from '../support/agent-process.ts';
import { BINARY, cliEnv } from '../support/cli.ts';
import { freePort } from '../support/ports.ts';
import { runInTest } from '../support/run-in-test.ts';
import { openScreen, type Screen, type ScreenOptions } from '../support/tmux.ts';
import { hasTools } from '../support/tools.ts';
import { openTunnel } from '../support/tunnel.ts';
import { until } from '../support/until.ts';

const closers: (() => Promise<void> | void)[] = [];
afterEach(async () => {
	for (const close of closers.splice(0).reverse()) await close();
});

async function startAgent(...args: Parameters<typeof startAgentProcess>): Promise<AgentProcess> {
	const agent = await startAgentProcess(...args);
	closers.push(() => agent.end());
	return agent;
}

/** Two agents of which the second can be killed. */
async function startTwo(): Promise<[AgentProcess, AgentProcess]> {
	// Keep a crashed member suspect long enough to observe that state.
	const env = { LONGBOW_GOSSIP_DEAD_ON_REFUSAL: 'false', LONGBOW_GOSSIP_SUSPICION_TIMEOUT: '30s' };
	const a = await startAgent('node-a', { env });
	return [a, await startAgent('node-b', { join: [a.gossip] })];
}

/** Runs the monitor from an interactive shell, which prints its exit code afterwards. */
async function openMonitor(addr: string, options: ScreenOptions & { readonly flags?: string } = {}): Promise<Screen> {
	const screen = openScreen(['bash', '--norc', '-i'], { ...options, env: { LONGBOW_ADDR: addr, ...options.env } });
	closers.push(() => screen.close());
	const command = `'${process.execPath}' '${BINARY}' monitor ${options.flags ?? ''}`;
	await screen.type(`PS1='$ '; clear; echo before; ${command}; echo "code $?"\n`);
	return screen;
}

/** Asserts that the main screen, the cursor and input echo are restored. */
async function expectRestored(screen: Screen, code: number): Promise<void> {
	const text = await screen.shows(new RegExp(`^code ${code}$`, 'm'));
	expect(text).toMatch(/^before$/m);
	expect(text).not.toContain('seen from');
	expect([await screen.fact('alternate_on'), await screen.fact('cursor_flag')]).toEqual(['0', '1']);
	await screen.type('echo typed');
	await screen.shows(/^\$ echo typed$/m);
}

describe.runIf(hasTools('monitor in a terminal', 'tmux', 'bash'))('monitor on a terminal', () => {
	it('shows members, the countdown of a suspect and its explanation, and quits on q', async () => {
		const [a, b] = await startTwo();
		const screen = await openMonitor(a.status);
		await screen.shows(/ longbow-mesh {6}seen from node-a .* Live \d\d:\d\d:\d\d$/m);
		const text = await screen.shows(/^ All 2 members are alive\./m);
		// The footer fills the full width.
		expect(text).toMatch(/ \/find .* \? keys {2}q$/m);
		expect(await screen.fact('alternate_on')).toBe('1');
		await b.end();
		await screen.shows(/^ > node-b {2}◐ suspect .*█.* \d+\.\ds$/m);
		await screen.shows(/^ 1 of 2 is suspect\. Only this node is alive\./m);
		await screen.shows(/ node-b is declared dead in \d+\.\d s/);
		await screen.press('Enter');
		await screen.shows(/^ node-b is suspect\. It will be declared dead at/m);
		await screen.type('r');
		await screen.shows(/^ OWNER +SHARE +FAIR$/m);
		await screen.press('Escape');
		await screen.shows(/^ > node-b/m);
		await screen.type('q');
		await expectRestored(screen, 0);
	});

	it('adapts to a resize to 40 × 10 and back', async () => {
		const [a] = await startTwo();
		const screen = await openMonitor(a.status);
		await screen.shows(/Enter why/);
		await screen.resize(40, 10);
		const small = await screen.shows(/^ node-a +Live \d\d:\d\d:\d\d$/m);
		expect(small).toMatch(/^ > node-a +● alive$/m);
		expect(small).toMatch(/\? keys {2}q$/m);
		await screen.resize(100, 30);
		await screen.shows(/ longbow-mesh {6}seen from node-a {20,}.*Live/);
		await screen.press('C-c');
		await expectRestored(screen, 0);
	});

	it('keeps the last state when the agent is lost, and reconnects', async () => {
		const port = await freePort();
		const [metaAddr, gossipPort] = [`127.0.0.1:${port}`, String(await freePort())];
		const env = { LONGBOW_META_ADDR: metaAddr, LONGBOW_GOSSIP_PORT: gossipPort };
		const agent = await startAgent('node-a', { env });
		const screen = await openMonitor(metaAddr);
		await screen.shows(/^ > node-a +● alive/m);
		await agent.end();
		await screen.shows(/^ No update from node-a for \d+s\. This is the state at \d\d:\d\d:\d\d\.$/m);
		await screen.shows(/^ > node-a +● alive/m);
		await startAgent('node-a', { env });
		await screen.shows(/ seen from node-a .*Live/);
		await screen.type('q');
		await expectRestored(screen, 0);
	});

	it('replaces a connection that has gone silent, also for the doctor', async () => {
		const agent = await startAgent('node-a');
		const tunnel = await openTunnel(agent.status);
		closers.push(tunnel.close);
		const screen = await openMonitor(tunnel.address, { rows: 60 });
		const examine = async (): Promise<void> => {
			await screen.shows(/ seen from node-a .*Live/);
			await screen.type('d');
			await screen.shows(/ clock /);
			await screen.type('m');
			await screen.shows(/^ > node-a/m);
		};
		await examine();
		tunnel.silence();
		await screen.shows(/^ No update from node-a for \d+s\./m);
		await examine();
	});

	it('reports a suspended agent', async () => {
		const agent = await startAgent('node-a');
		const screen = await openMonitor(agent.status);
		await screen.shows(/^ > node-a +● alive/m);
		agent.child.kill('SIGSTOP');
		await screen.shows(/^ No update from node-a for \d+s\./m);
		agent.child.kill('SIGCONT');
		await screen.shows(/ seen from node-a .*Live/);
	});

	it.each([
		['SIGTERM', 0],
		['SIGINT', 0],
	] as const)('restores the terminal after %s', async (signal, code) => {
		const agent = await startAgent('node-a');
		const screen = await openMonitor(agent.status);
		await screen.shows(/^ > node-a +● alive/m);
		process.kill(await childOf(screen), signal);
		await expectRestored(screen, code);
	});

	it('restores the terminal after a crash', async () => {
		const agent = await startAgent('node-a');
		const directory = await mkdtemp(join(tmpdir(), 'longbow-crash-'));
		closers.push(() => rm(directory, { recursive: true, force: true }));
		const preload = join(directory, 'crash.mjs');
		await writeFile(preload, "process.on('SIGUSR2', () => { throw new Error('broken'); });");
		const screen = await openMonitor(agent.status, { env: { NODE_OPTIONS: `--import=${preload}` } });
		await screen.shows(/^ > node-a +● alive/m);
		process.kill(await childOf(screen), 'SIGUSR2');
		await expectRestored(screen, 1);
		expect((await screen.rows()).join('\n')).toContain('error: Error: broken');
	});

	it('honours --ascii and --no-color', async () => {
		const agent = await startAgent('node-a');
		const screen = await openMonitor(agent.status, { flags: '--ascii --no-color' });
		const text = await screen.shows(/^ > node-a +\+ alive/m);
		expect(text).toMatch(/^[\p{ASCII}]*$/u);
	});

	it('leaves the terminal unchanged when no agent responds', async () => {
		const screen = await openMonitor(`127.0.0.1:${await freePort()}`);
		await screen.shows(/^error: no agent answers at/m);
		await expectRestored(screen, 1);
	});
});

/** The process ID of the shell's foreground child. */
async function childOf(screen: Screen): Promise<number> {
	const shell = await screen.fact('pane_pid');
	return until('the monitor runs', async () => {
		const ps = runInTest('ps', ['-o', 'pid=', '--ppid', shell]);
		await ps.closed;
		return Number(ps.stdout);
	});
}

describe('monitor without a terminal', () => {
	function watch(args: readonly string[], addr: string, nodeFlags: readonly string[] = []) {
		const running = runInTest(process.execPath, [...nodeFlags, BINARY, 'monitor', ...args], {
			env: cliEnv({ LONGBOW_ADDR: addr }),
		});
		const lines: string[] = [];
		running.onLine((line) => lines.push(line));
		const sees = (pattern: RegExp): Promise<string> =>
			until(`${pattern}`, () => lines.find((line) => pattern.test(line)));
		return { lines, sees, end: () => running.end('SIGINT'), err: () => running.stderr };
	}

	it('prints one line per event, including past events with --since', async () => {
		const [a, b] = await startTwo();
		const monitor = watch(['--since', '10m'], a.status);
		await monitor.sees(/^\d\d:\d\d:\d\d\.\d{3} {2}● node-b {2}alive/);
		await b.end();
		await monitor.sees(/^\d\d:\d\d:\d\d\.\d{3} {2}◐ node-b {2}suspect {2}/);
		expect(monitor.lines.join('\n')).not.toContain('\x1b');
		expect(await monitor.end()).toBe(0);
	});

	it('measures --since by the clock of the agent', async () => {
		const agent = await startAgent('node-a');
		const anHourAhead = 'data:text/javascript,const now = Date.now; Date.now = () => now() + 3_600_000';
		await watch(['--since', '10m'], agent.status, ['--import', anHourAhead]).sees(/node-a {2}alive/);
	});

	it('exits with 0 on Ctrl-C while it waits for the clock of the agent', async () => {
		const agent = await startAgent('node-a');
		const tunnel = await openTunnel(agent.status);
		closers.push(tunnel.close);
		agent.child.kill('SIGSTOP');
		const monitor = watch(['--since', '10m', '--timeout', '1m'], tunnel.address);
		await until('a connection', () => tunnel.connections() > 0);
		expect(await monitor.end()).toBe(0);
		agent.child.kill('SIGCONT');
	});

	it('prints one JSON object per event, and resumes after a sequence number', async () => {
		const [a, b] = await startTwo();
		const all = watch(['--json', '--since', '0'], a.status);
		const first = JSON.parse(await all.sees(/"member":"node-b"/));
		expect(first).toMatchObject({ schema: 1, type: 'state', member: 'node-b', to: 'alive' });
		const rest = watch(['--json', '--since', String(first.seq)], a.status);
		await b.end();
		const next = JSON.parse(await rest.sees(/"to":"suspect"/));
		expect(next.seq).toBeGreaterThan(first.seq);
		for (const line of rest.lines) expect(JSON.parse(line).seq).toBeGreaterThan(first.seq);
		expect([await rest.end(), await all.end()]).toEqual([0, 0]);
	});

	it('waits for a lost agent to return, but exits with 1 if there never was one', async () => {
		const [metaAddr, gossipPort] = [`127.0.0.1:${await freePort()}`, String(await freePort())];
		const env = { LONGBOW_META_ADDR: metaAddr, LONGBOW_GOSSIP_PORT: gossipPort };
		const agent = await startAgent('node-a', { env });
		const monitor = watch(['--since', '0'], metaAddr);
		await monitor.sees(/node-a {2}alive/);
		await agent.end();
		await until('it says so', () => monitor.err().includes(`Connection to ${metaAddr} lost`));
		await startAgent('node-a', { env });
		await until('it has reconnected', () => monitor.err().includes('node-a answers again'));
		expect(await monitor.end()).toBe(0);
		const noAgent = watch([], `127.0.0.1:${await freePort()}`);
		await until('it gives up', () => noAgent.err().includes('error: no agent answers'));
	});
});
