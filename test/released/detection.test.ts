// X18 in a mesh that is half upgraded: those who know the rule find a killed process soon, and the others believe them.

import { afterEach, expect, it } from 'vitest';
import { type AgentProcess, startAgentProcess } from '../support/agent-process.ts';
import { cli, eventually } from '../support/cli.ts';
import { until } from '../support/until.ts';
import { describeReleases } from './release-build.ts';
import { FIRST_RELEASE } from './releases.ts';

const SUSPICION_MS = 5_000;

/** When an agent first declared the member dead, in milliseconds since 1970. */
function deathOf(name: string, { log }: AgentProcess): number | undefined {
	for (const text of log) {
		if (!text.startsWith('{')) continue;
		const { event, member, to, time } = JSON.parse(text);
		if (event === 'state' && member === name && to === 'dead') return Date.parse(time);
	}
	return undefined;
}

await describeReleases(({ binary, commit }) => {
	const agents: AgentProcess[] = [];
	afterEach(() => Promise.all(agents.splice(0).map((agent) => agent.end())));

	/** Starts so many of each build, kills one, and returns how long it took to be dead in every view. */
	async function burial(today: number, released: number, victim: string): Promise<number> {
		for (let i = 0; i < today + released; i++) {
			const isNew = i < today;
			const name = `${isNew ? 'today' : 'released'}-${isNew ? i : i - today}`;
			const join = agents.slice(0, 1).map(({ gossip }) => gossip);
			agents.push(await startAgentProcess(name, isNew ? { join } : { join, binary }));
		}
		for (const { name, status } of agents) {
			await eventually(`${name} sees all`, async () => {
				const { code } = await cli(['members', '--addr', status, '--expect', `${agents.length}`]);
				return code === 0 || undefined;
			});
		}
		const dying = agents.find(({ name }) => name === victim)!;
		const others = agents.filter((agent) => agent !== dying);
		const at = Date.now();
		await dying.end();
		await until(`${victim} is dead`, () => others.every((agent) => deathOf(victim, agent) !== undefined), 40_000);
		return Math.max(...others.map((agent) => deathOf(victim, agent)!)) - at;
	}

	it.each(['today-2', 'released-1'])(
		'three new and two released agents: %s is dead in every view soon',
		async (victim) => {
			expect(await burial(3, 2, victim)).toBeLessThan(SUSPICION_MS);
		},
	);

	it.runIf(commit === FIRST_RELEASE.commit)(
		'one new and three released agents: nobody can witness, so the suspicion timeout applies',
		async () => {
			expect(await burial(1, 3, 'released-2')).toBeGreaterThan(SUSPICION_MS);
		},
	);
});
