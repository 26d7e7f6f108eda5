// /readyz of a real agent returns 200 once it has the cluster state, or has concluded that it is alone.

import { afterEach, describe, expect, it } from 'vitest';
import { callAction } from '../../src/serve/flight/index.ts';
import { type AgentProcess, startAgentProcess } from '../support/agent-process.ts';
import { checkOf, examine } from '../support/doctor.ts';
import { freePort } from '../support/ports.ts';
import { until } from '../support/until.ts';

const agents: AgentProcess[] = [];

afterEach(async () => {
	await Promise.all(agents.splice(0).map((agent) => agent.end()));
});

async function start(name: string, join: readonly string[] = [], env: NodeJS.ProcessEnv = {}): Promise<AgentProcess> {
	const agent = await startAgentProcess(name, { join, env });
	agents.push(agent);
	return agent;
}

interface Readiness {
	readonly ready: boolean;
	readonly reasons: readonly string[];
}

async function readiness({ metrics }: AgentProcess): Promise<Readiness> {
	const response = await fetch(`http://${metrics}/readyz`);
	const answer = (await response.json()) as Readiness;
	expect(response.status).toBe(answer.ready ? 200 : 503);
	return answer;
}

/** Waits until the agent is ready, and returns the reasons that it reported meanwhile. */
async function untilReady(agent: AgentProcess): Promise<ReadonlySet<string>> {
	const reasons = new Set<string>();
	await until(`${agent.name} is ready`, async () => {
		const answer = await readiness(agent);
		for (const reason of answer.reasons) reasons.add(reason);
		return answer.ready;
	});
	return reasons;
}

describe('/readyz', () => {
	it('returns 200 once a joining node knows all members', async () => {
		const a = await start('a');
		const b = await start('b', [a.gossip]);
		await Promise.all([untilReady(a), untilReady(b)]);
		const c = await start('c', [b.gossip]);
		await untilReady(c);
		const members = (await callAction(c.status, 'MeshStatus', undefined, { timeoutMs: 5_000 })) as { ID: string }[];
		expect(members.map(({ ID }) => ID)).toEqual(['a', 'b', 'c']);
	});

	it('returns 200 with a warning after no seed has responded for some seconds', async () => {
		const a = await start('a', ['127.0.0.1:9', 'longbow-1.invalid']);
		expect(await readiness(a)).toEqual({ ready: false, reasons: ['No known peer has answered yet.'] });
		await untilReady(a);
		expect(await readiness(a)).toMatchObject({ ready: true, warning: expect.stringContaining('127.0.0.1:9.') });
	});

	it('returns 503 with the cause for a wrong key, as does the doctor, also if the node is a seed itself', async () => {
		const keyOf = (byte: number) => ({ LONGBOW_GOSSIP_KEYS: Buffer.alloc(32, byte).toString('base64') });
		const a = await start('a', [], keyOf(1));
		const port = await freePort();
		const b = await start('b', [a.gossip, `127.0.0.1:${port}`], { ...keyOf(2), LONGBOW_GOSSIP_PORT: String(port) });
		expect(b.gossip).toBe(`127.0.0.1:${port}`);
		await until('b warns', () => b.log.some((line) => line.includes('this node is rejected')));
		const cause = expect.stringContaining(`${a.gossip} has another key than this node`);
		expect(await readiness(b)).toEqual({ ready: false, reasons: [cause] });
		const peers = checkOf(await examine(['--addr', b.status, '--only', 'peers']), 'peers');
		expect(peers).toMatchObject({ result: 'fail', text: cause });
	});

	it('reports a failing discovery provider', async () => {
		const a = await start('a', [], {
			LONGBOW_GOSSIP_DISCOVERY_PROVIDER: 'dns',
			LONGBOW_GOSSIP_DNS_RECORD: '_gossip._udp.mesh.test',
			LONGBOW_GOSSIP_DNS_SERVERS: `127.0.0.1:${await freePort()}`,
		});
		const { reasons } = await until('it knows why', async () => {
			const answer = await readiness(a);
			return answer.reasons.some((reason) => reason.includes('ECONNREFUSED')) ? answer : undefined;
		});
		expect(reasons[0]).toMatch(
			/^Discovery by dns has not answered yet: no name server answered the query for _gossip\._udp\.mesh\.test/,
		);
	});
});
