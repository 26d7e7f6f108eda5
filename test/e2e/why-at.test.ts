// `why --at` against live agents: a past stall, queried through the CLI, Flight and HTTP.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { callAction } from '../../src/serve/flight/index.ts';
import { type AgentProcess, startAgentProcess } from '../support/agent-process.ts';
import { cli } from '../support/cli.ts';
import { until } from '../support/until.ts';

let a: AgentProcess;
let b: AgentProcess;
/** A time at which b was suspect. */
let then: string;

const ask = (line: string) => cli(line.split(' '), { env: { LONGBOW_ADDR: a.status } });

async function untilState(state: string): Promise<void> {
	await until(`b is ${state}`, async () => {
		const { code, out } = await ask('why b --json');
		return code === 0 && JSON.parse(out).state === state;
	});
}

beforeAll(async () => {
	a = await startAgentProcess('a', { env: { LONGBOW_GOSSIP_SUSPICION_TIMEOUT: '60s' } });
	b = await startAgentProcess('b', { join: [a.gossip] });
	await untilState('alive');
	b.child.kill('SIGSTOP');
	await untilState('suspect');
	then = new Date().toISOString();
	b.child.kill('SIGCONT');
	await untilState('alive');
});

afterAll(async () => {
	await Promise.all([a.end(), b.end()]);
});

describe('why --at', () => {
	it("accepts a time in the CLI's own output format, and describes the past state", async () => {
		const { code, out } = await ask(`why b --utc --at ${then.slice(11, 23)}`);
		expect(code).toBe(0);
		expect(out).toMatch(/^b was suspect from [\d:.]{12} to [\d:.]{12}\.\n/);
		expect(out).toMatch(/\n {2}[\d:.]{12} {2}● refuted .*\n\nthis node now: a, /);
		expect(out).not.toMatch(/unless it refutes|no refutation received/);
	});

	it('is the same document through the CLI, Flight and HTTP', async () => {
		const explanation = JSON.parse((await ask(`why b --json --at ${then}`)).out);
		expect(explanation.asked).toMatchObject({ at: then, turns: [{ state: 'suspect' }, { state: 'alive' }] });
		const [from, to] = explanation.asked.turns.map((turn: { at: string }) => turn.at);
		expect(from < then && then < to).toBe(true);
		const { timeline, asked } = explanation;
		const flight = await callAction(a.status, 'MeshWhy', { member: 'b', at: then }, { timeoutMs: 5_000 });
		expect(flight).toMatchObject({ timeline, asked });
		const page = await fetch(`http://${a.metrics}/api/v1/why?member=b&at=${then}`);
		expect(await page.json()).toMatchObject({ timeline, asked });
	});

	it('reports the start of the recorded history for an earlier time, and rejects an invalid time', async () => {
		const early = await ask('why b --at 1h');
		expect([early.code, early.out]).toEqual([1, '']);
		expect(early.err).toMatch(
			/^error: nothing is recorded about "b" before [\d:.]{12}\n .*\n {2}try: longbow-mesh why b\n$/,
		);
		const page = await fetch(`http://${a.metrics}/api/v1/why?member=b&at=2020-01-01T00:00:00Z`);
		expect([page.status, await page.json()]).toEqual([
			404,
			{ error: expect.stringMatching(/^nothing is recorded about "b" before .*Z$/) },
		]);
		const wrong = await ask('why b --at noon');
		expect([wrong.code, wrong.out]).toEqual([2, '']);
		expect(wrong.err).toMatch(/^error: --at "noon": must be a time in the past, for example 14:02:31, /);
	});
});
