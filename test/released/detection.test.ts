// Fast crash detection (by refused TCP connections) in a partly upgraded cluster.

import { afterEach, expect, it } from 'vitest';
import { type AgentProcess, startAgentProcess } from '../support/agent-process.ts';
import { cli } from '../support/cli.ts';
import { until } from '../support/until.ts';
import { describeReleases } from './release-build.ts';
import { RELEASE_0_1_0_A } from './releases.ts';

const SUSPICION_MS = 5_000;

/** When an agent first declared the member dead, in milliseconds since 1970, and why. */
function deathOf(name: string, { log }: AgentProcess): { at: number; reason: string } | undefined {
	for (const text of log) {
		if (!text.startsWith('{')) continue;
		const { event, member, to, time, reason } = JSON.parse(text);
		if (event === 'state' && member === name && to === 'dead') return { at: Date.parse(time), reason };
	}
	return undefined;
}

await describeReleases(({ binary, commit }) => {
	const agents: AgentProcess[] = [];
	afterEach(() => Promise.all(agents.splice(0).map((agent) => agent.end())));

	/** Starts agents of both builds, kills one, and returns when and why the others declared it dead. */
	async function detect(current: number, released: number, victim: string): Promise<{ ms: number; reasons: string[] }> {
		for (let i = 0; i < current + released; i++) {
			const isNew = i < current;
			const name = `${isNew ? 'current' : 'released'}-${isNew ? i : i - current}`;
			const join = agents.slice(0, 1).map(({ gossip }) => gossip);
			agents.push(await startAgentProcess(name, isNew ? { join } : { join, binary }));
		}
		for (const { name, status } of agents) {
			await until(`${name} sees all`, async () => {
				const { code } = await cli(['members', '--addr', status, '--expect', `${agents.length}`]);
				return code === 0;
			});
		}
		const dying = agents.find(({ name }) => name === victim)!;
		const others = agents.filter((agent) => agent !== dying);
		const at = Date.now();
		await dying.end();
		await until(`${victim} is dead`, () => others.every((agent) => deathOf(victim, agent) !== undefined), 40_000);
		const deaths = others.map((agent) => deathOf(victim, agent)!);
		return { ms: Math.max(...deaths.map((death) => death.at)) - at, reasons: deaths.map(({ reason }) => reason) };
	}

	// Nodes of 0.1.0 are not watched. Those of its second release act on each other's refusals without a watch.
	const isDetectedEarly = commit !== RELEASE_0_1_0_A.commit;

	it.each(isDetectedEarly ? ['current-2', 'released-1'] : ['current-2'])(
		'three new and two released agents: %s is declared dead because its host refuses connections',
		async (victim) => {
			const { reasons } = await detect(3, 2, victim);
			expect(reasons).toContainEqual(expect.stringContaining('its host refused TCP to'));
		},
	);

	it.runIf(!isDetectedEarly)(
		'three new and two released agents: a released one has the whole suspicion timeout',
		async () => {
			expect((await detect(3, 2, 'released-1')).ms).toBeGreaterThan(SUSPICION_MS);
		},
	);

	it.runIf(!isDetectedEarly)(
		'one new and three released agents: no peer can confirm a refused connection, so the suspicion timeout applies',
		async () => {
			expect((await detect(1, 3, 'released-2')).ms).toBeGreaterThan(SUSPICION_MS);
		},
	);
});
