// The confirmation prompt of `leave` in a real terminal, and `leave --remove`.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type AgentProcess, startAgentProcess } from '../support/agent-process.ts';
import { BINARY, cli } from '../support/cli.ts';
import { openScreen, type Screen } from '../support/tmux.ts';
import { hasTools } from '../support/tools.ts';
import { until } from '../support/until.ts';

const SHORT = { LONGBOW_GOSSIP_SUSPICION_TIMEOUT: '1s' };
let a: AgentProcess;
let b: AgentProcess;

const ask = ({ status }: AgentProcess, line: string) => cli([...line.split(' '), '--addr', status]);
const states = async (agent: AgentProcess, state: string): Promise<string> =>
	(await ask(agent, `members --state ${state} -o name -q`)).out;

beforeAll(async () => {
	a = await startAgentProcess('a', { env: SHORT });
	b = await startAgentProcess('b', { join: [a.gossip], env: SHORT });
	await until('both are alive', async () => (await ask(a, 'members --expect 2')).code === 0);
});

afterAll(async () => {
	await Promise.all([a.end(), b.end()]);
});

describe('leave --remove', () => {
	it('marks a dead member as left on every node, and rejects a live one', async () => {
		const c = await startAgentProcess('c', { join: [a.gossip], env: SHORT });
		await until('c is known', async () => (await ask(b, 'members --expect 3')).code === 0);
		const live = await ask(a, 'leave --remove c');
		expect([live.code, live.out]).toEqual([1, '']);
		expect(live.err).toBe(
			'error: c is alive\n  A live member cannot be removed: it would refute that within a second.\n' +
				'  try: run longbow-mesh leave on that host, or stop the process first\n',
		);
		await c.end();
		await until('both hold it dead', async () => {
			const dead = await Promise.all([a, b].map((agent) => states(agent, 'dead')));
			return dead.every((names) => names === 'c\n');
		});
		const removed = await ask(a, 'leave --remove c');
		expect(removed).toEqual({ code: 0, out: 'c is now marked as left on all members\n', err: '' });
		await until('b holds it left', async () => (await states(b, 'left')) === 'c\n');
		expect((await ask(b, 'why c')).out).toMatch(/^c has left\.\nIt was dead and was marked as left at /);
	});
});

describe.runIf(hasTools('leave at a terminal', 'tmux'))('leave at a terminal', () => {
	const open = (agent: AgentProcess): Screen =>
		openScreen(['/bin/sh', '-c', `"${process.execPath}" "${BINARY}" leave; echo "exit $?"; exec sleep 60`], {
			env: { LONGBOW_ADDR: agent.status, TERM: 'xterm-256color' },
		});

	it('shows the share of keys that would move, and leaves only after confirmation', async () => {
		const c = await startAgentProcess('d', { join: [a.gossip], env: SHORT });
		await until('d is known', async () => (await ask(c, 'members --expect 3')).code === 0);
		const first = open(c);
		try {
			await first.shows(/d will leave the cluster; its keys \(\d+\.\d+%\) move to 2 members\. Continue\? \[y\/N\]/);
			await first.press('Enter');
			await first.shows(/exit 1/);
		} finally {
			first.close();
		}
		expect((await ask(c, 'members -q')).code).toBe(0);
		const second = open(c);
		try {
			await second.shows(/Continue\? \[y\/N\]/);
			await second.type('y');
			await second.press('Enter');
			await second.shows(/notified 2 of 2 members in \d+ms\s+exit 0/);
		} finally {
			second.close();
			await c.end();
		}
	});
});
