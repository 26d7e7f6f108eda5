// What the status API of an agent says while most hosts are silent.

import { expect, it, onTestFinished } from 'vitest';
import type { RoutesDocument } from '../../src/serve/actions/routes.ts';
import type { MemberObject } from '../../src/status/index.ts';
import { State } from '../../src/swim/index.ts';
import { runInTest } from '../support/run-in-test.ts';
import { hasTools } from '../support/tools.ts';
import { until } from '../support/until.ts';
import type { Agent } from './support/agent.ts';
import { Cluster } from './support/cluster.ts';
import { describeInNamespaces } from './support/describe.ts';

const hasGrpcurl = process.env.CI === 'true' || hasTools('the status of silent members', 'grpcurl');
const keys = Array.from({ length: 200 }, (_, i) => `key:${i}`);
/** A node makes no roll call before its first series of successful probes. */
const PROBES = 10;

async function grpcurl<Result>({ host }: Agent, type: string, body: object = {}): Promise<Result> {
	const action = JSON.stringify({ type, body: btoa(JSON.stringify(body)) });
	const args = ['-plaintext', '-d', action, '127.0.0.1:3001', 'arrow.flight.protocol.FlightService/DoAction'];
	const call = runInTest('ip', ['netns', 'exec', host.namespace, 'grpcurl', ...args]);
	await call.closed;
	expect(call.stderr).toBe('');
	return JSON.parse(atob(JSON.parse(call.stdout).body));
}

describeInNamespaces('agents, of which a firewall silences most', () => {
	it.runIf(hasGrpcurl).each([
		{ hosts: 10, lost: 7 },
		{ hosts: 6, lost: 4 },
	])('MeshStatus shows $lost of $hosts as suspect, and MeshRoute avoids them, before any is dead', async (loss) => {
		const { hosts, lost } = loss;
		// With the default, a member that all suspect early is dead before a loaded machine has run six commands.
		const cluster = await Cluster.start({ hosts, env: { LONGBOW_GOSSIP_SUSPICION_TIMEOUT: '15s' } });
		onTestFinished(() => cluster.close());
		const [survivors, silenced] = [cluster.agents.slice(0, -lost), cluster.agents.slice(-lost)];
		const namesOf = (agents: readonly Agent[]): string[] => agents.map(({ name }) => name);
		const hostsOf = (agents: readonly Agent[]) => agents.map(({ host }) => host);
		const acksOf = (agent: Agent): Promise<number> =>
			cluster.metric(agent, 'gossip_probe_answers_total{answer="direct"}');
		const before = await Promise.all(survivors.map(acksOf));
		for (const [i, agent] of survivors.entries())
			await until(`${agent.name} has probed its members`, async () => (await acksOf(agent)) >= before[i]! + PROBES);
		await cluster.switchboard.part(hostsOf(survivors), hostsOf(silenced));

		for (const agent of survivors) {
			await until(
				`${agent.name} marks them`,
				async () => (await cluster.metric(agent, 'gossip_silent_members')) === lost,
			);
			const { routes } = await grpcurl<RoutesDocument>(agent, 'MeshRoute', { keys });
			const members = await grpcurl<MemberObject[]>(agent, 'MeshStatus');
			const suspects = members.filter(({ Status, Silent }) => Status === State.suspect && Silent);
			expect(suspects.map(({ ID }) => ID)).toEqual(namesOf(silenced));
			expect(namesOf(survivors)).toEqual(expect.arrayContaining(routes.map((route) => route.members[0]!.ID)));
			const loggedMarks = agent.steps.filter(({ reason }) => reason.startsWith('silent'));
			if (hosts === 10) expect(loggedMarks).toEqual([]);
			else expect(agent.those('suspect')).toEqual(namesOf(silenced));
		}
	});
});
