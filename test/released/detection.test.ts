// Fast crash detection (by refused TCP connections) in a partly upgraded cluster.

import { afterEach, expect, it } from 'vitest';
import { type AgentProcess, startAgentProcess } from '../support/agent-process.ts';
import { cli } from '../support/cli.ts';
import { until } from '../support/until.ts';
import { releaseBinary } from './release-build.ts';

/** Why an agent first declared the member dead. */
function reasonOfDeath(name: string, { log }: AgentProcess): string | undefined {
	for (const text of log) {
		if (!text.startsWith('{')) continue;
		const { event, member, to, reason } = JSON.parse(text);
		if (event === 'state' && member === name && to === 'dead') return reason;
	}
	return undefined;
}

const agents: AgentProcess[] = [];
afterEach(() => Promise.all(agents.splice(0).map((agent) => agent.end())));

/** Starts agents of both builds, kills one, and returns why the others declared it dead. */
async function detect(current: number, released: number, victim: string): Promise<unknown[]> {
	for (let i = 0; i < current + released; i++) {
		const isNew = i < current;
		const name = `${isNew ? 'current' : 'released'}-${isNew ? i : i - current}`;
		const join = agents.slice(0, 1).map(({ gossip }) => gossip);
		agents.push(await startAgentProcess(name, isNew ? { join } : { join, binary: releaseBinary }));
	}
	for (const { name, status } of agents) {
		await until(`${name} sees all`, async () => {
			const { code } = await cli(['members', '--addr', status, '--expect', `${agents.length}`]);
			return code === 0;
		});
	}
	const dying = agents.find(({ name }) => name === victim)!;
	const others = agents.filter((agent) => agent !== dying);
	await dying.end();
	await until(`${victim} is dead`, () => others.every((agent) => reasonOfDeath(victim, agent) !== undefined), 40_000);
	return others.map((agent) => reasonOfDeath(victim, agent));
}

it.each(['current-2', 'released-1'])(
	'three new and two released agents: %s is declared dead because its host refuses connections',
	async (victim) => {
		const reasons = await detect(3, 2, victim);
		expect(reasons).toContainEqual(expect.stringContaining('its host refused TCP to'));
	},
);
