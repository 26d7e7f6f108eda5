// Commands and the agent exit although their peer drops all packets. The kernel would try to connect for two minutes.

import { afterAll, beforeAll, expect, it } from 'vitest';
import { BINARY } from '../support/cli.ts';
import { checkOf } from '../support/doctor.ts';
import { runInTest } from '../support/run-in-test.ts';
import { until } from '../support/until.ts';
import type { Agent } from './support/agent.ts';
import { Cluster } from './support/cluster.ts';
import { describeInNamespaces } from './support/describe.ts';
import { examine } from './support/doctor.ts';

async function exits(exit: Promise<unknown>): Promise<void> {
	let hasExited = false;
	void exit.then(() => (hasExited = true));
	await until('the process has exited', () => hasExited, 30_000);
}

describeInNamespaces('a peer that drops TCP', () => {
	let cluster: Cluster;
	let agent: Agent;
	let peer: Agent;

	beforeAll(async () => {
		cluster = await Cluster.start({ hosts: 2, agents: 2 });
		[agent, peer] = cluster.agents as [Agent, Agent];
		await cluster.switchboard.part([agent.host], [peer.host], ['tcp']);
	});
	afterAll(() => cluster?.close());

	it.each(['', 'http://', 'https://'])('does not keep a command with --addr %s<peer> running', async (scheme) => {
		const args = ['members', '--timeout', '200ms', '--addr', `${scheme}${peer.host.address}:3001`];
		const command = runInTest('ip', ['netns', 'exec', agent.host.namespace, process.execPath, BINARY, ...args]);
		await exits(command.closed);
		expect(await command.closed).toBe(1);
	});

	it('does not keep an agent running whose doctor has queried it', async () => {
		expect(checkOf(await examine(agent.host, '--only', 'views'), 'views').text).toContain('no answer from');
		await exits(agent.stop());
	});
});
