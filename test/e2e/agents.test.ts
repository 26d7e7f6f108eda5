// Real agents configured only by environment variables: joins, crashes, restarts and leaves.

import { once } from 'node:events';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { callAction } from '../../src/serve/flight/index.ts';
import type { MemberObject } from '../../src/status/index.ts';
import { type AgentProcess, startAgentProcess } from '../support/agent-process.ts';
import { until } from '../support/until.ts';

const SHORT = { LONGBOW_GOSSIP_SUSPICION_TIMEOUT: '1s' };
const STATES = ['alive', 'suspect', 'dead', 'left'];
const running: AgentProcess[] = [];

async function start(name: string, join: readonly string[] = [], env: NodeJS.ProcessEnv = {}): Promise<AgentProcess> {
	const agent = await startAgentProcess(name, { join, env: { ...SHORT, ...env } });
	running.push(agent);
	return agent;
}

/** The agent's member list, formatted as `a alive, b dead`. */
async function view(agent: AgentProcess): Promise<string> {
	const members = (await callAction(agent.status, 'MeshStatus', undefined, { timeoutMs: 5_000 })) as MemberObject[];
	return members.map(({ ID, Status }) => `${ID} ${STATES[Status]}`).join(', ');
}

function sees(agents: readonly AgentProcess[], expected: string): Promise<true> {
	return until(`${agents.map(({ name }) => name).join(' and ')} see ${expected}`, async () => {
		const views = await Promise.all(agents.map(view));
		return views.every((text) => text === expected);
	});
}

async function fingerprint(agent: AgentProcess): Promise<unknown> {
	const ring = (await callAction(agent.status, 'MeshRing', undefined, { timeoutMs: 5_000 })) as { fingerprint: string };
	return ring.fingerprint;
}

let a: AgentProcess;
let b: AgentProcess;
let c: AgentProcess;

beforeAll(async () => {
	a = await start('a');
	b = await start('b', [a.gossip]);
	// One reachable seed is enough.
	c = await start('c', ['127.0.0.1:9', b.gossip]);
});

afterAll(async () => {
	await Promise.all(running.map((agent) => agent.end()));
});

describe('three agents', () => {
	it('form a cluster when configured only by environment variables', async () => {
		await sees([a, b, c], 'a alive, b alive, c alive');
	});

	it('agree on the ring even if only one static peer is reachable', async () => {
		await until('one ring', async () => {
			const rings = await Promise.all([a, b, c].map(fingerprint));
			return new Set(rings).size === 1;
		});
	});

	it('mark a killed agent suspect and then dead, and count both transitions', async () => {
		c.child.kill('SIGKILL');
		await sees([a, b], 'a alive, b alive, c dead');
		const steps = a.log
			.map((line) => JSON.parse(line))
			.flatMap(({ event, member, from, to }) => (event === 'state' && member === 'c' ? [`${from} > ${to}`] : []));
		expect(steps.slice(-2)).toEqual(['alive > suspect', 'suspect > dead']);
		const page = await (await fetch(`http://${a.metrics}/metrics`)).text();
		expect(page).toMatch(/^gossip_active_members 2$/m);
		expect(page).toMatch(/^gossip_member_state_changes_total\{from="alive",to="suspect"\} [1-9]/m);
		expect(page).toMatch(/^gossip_member_state_changes_total\{from="suspect",to="dead"\} [1-9]/m);
	});

	it('readmit a dead agent that restarts at the same address', async () => {
		const port = c.gossip.split(':').at(-1) as string;
		c = await start('c', [a.gossip], { LONGBOW_GOSSIP_PORT: port });
		await sees([a, b, c], 'a alive, b alive, c alive');
	});

	it('readmit a dead agent that restarts at a new address', async () => {
		c.child.kill('SIGKILL');
		await sees([a, b], 'a alive, b alive, c dead');
		const before = c.gossip;
		c = await start('c', [b.gossip]);
		expect(c.gossip).not.toBe(before);
		await sees([a, b, c], 'a alive, b alive, c alive');
	});

	it('leave gracefully on SIGTERM and exit with 0', async () => {
		const ended = once(c.child, 'exit');
		c.child.kill('SIGTERM');
		expect(await ended).toEqual([0, null]);
		await sees([a, b], 'a alive, b alive, c left');
		const page = await (await fetch(`http://${b.metrics}/metrics`)).text();
		expect(page).toMatch(/^gossip_member_state_changes_total\{from="alive",to="left"\} 1$/m);
	});

	it('readmit the crashed seed through another member', async () => {
		await b.end();
		await sees([a], 'a alive, b dead, c left');
		b = await start('b', [a.gossip]);
		await sees([a], 'a alive, b alive, c left');
		// It does not learn about members that left before it joined.
		await sees([b], 'a alive, b alive');
	});
});
