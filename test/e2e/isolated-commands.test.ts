// `members` and `why` say why a real agent has no peers.

import { expect, it, onTestFinished } from 'vitest';
import { startAgentProcess } from '../support/agent-process.ts';
import { cli } from '../support/cli.ts';
import { freePort } from '../support/ports.ts';
import { until } from '../support/until.ts';

async function start(name: string, join: readonly string[], env: NodeJS.ProcessEnv = {}) {
	const agent = await startAgentProcess(name, { join, env });
	onTestFinished(async () => void (await agent.end()));
	return { gossip: agent.gossip, ask: (...args: string[]) => cli([...args, '--addr', agent.status]) };
}

it('members names the cause of an isolation on standard error, except in output for scripts', async () => {
	const a = await start('a', []);
	expect((await a.ask('members')).err).not.toContain('alone');
	expect((await a.ask('why', 'b')).err).toContain('it has no discovery provider');
	const b = await start('b', [a.gossip], { LONGBOW_GOSSIP_LABEL: 'other' });
	await until('b is isolated', async () =>
		/^This node is isolated: .* another label/m.test((await b.ask('members')).err),
	);
	for (const flags of [['-o', 'name'], ['-o', 'json'], ['--json']]) {
		const { code, out, err } = await b.ask('members', ...flags);
		expect([code, out + err]).toEqual([0, expect.not.stringContaining('isolated')]);
	}
});

it('a failed discovery is named before the node counts as isolated', async () => {
	const { ask } = await start('a', [], {
		LONGBOW_GOSSIP_DISCOVERY_PROVIDER: 'dns',
		LONGBOW_GOSSIP_DNS_RECORD: '_gossip._udp.mesh.test',
		LONGBOW_GOSSIP_DNS_SERVERS: `127.0.0.1:${await freePort()}`,
	});
	const cause = 'This node is alone: no name server answered';
	await until('members names the cause', async () => (await ask('members')).err.includes(cause));
	expect((await ask('why', 'b')).err).toContain(cause);
});
