// A partition into two halves, and its healing without an operator.

import { afterAll, beforeAll, expect, it } from 'vitest';
import { staysFor } from '../interop/support/quiet.ts';
import { until } from '../support/until.ts';
import { Cluster, DEAD_MS, figure, fingerprintOf } from './support/cluster.ts';
import { describeInNamespaces } from './support/describe.ts';

const LASTS_MS = 12_000;

describeInNamespaces('eight agents, four on each side', () => {
	let cluster: Cluster;

	beforeAll(async () => {
		cluster = await Cluster.start({ hosts: 8 });
	});
	afterAll(() => cluster?.close());

	it('each half keeps working, and they merge soon after the partition heals', async () => {
		const before = await cluster.agree();
		const halves = [cluster.agents.slice(0, 4), cluster.agents.slice(4)] as const;
		const names = halves.map((half) => half.map(({ name }) => name));
		const [left, right] = halves.map((half) => half.map(({ host }) => host));
		const cutAt = Date.now();
		await cluster.switchboard.part(left!, right!);

		for (const [i, half] of halves.entries()) {
			const gone = `${names[1 - i]}`;
			await until(`${gone} are dead`, () => half.every((agent) => `${agent.those('dead')}` === gone), DEAD_MS);
		}
		const deaths = cluster.deathsSince(cutAt);
		figure(`partition 4|4: deaths after ${deaths[0]!.at - cutAt} to ${deaths.at(-1)!.at - cutAt} ms`);
		for (const [i, half] of halves.entries()) {
			expect(await cluster.agree(half), `ring of ${names[i]}`).toBe(fingerprintOf(names[i]!));
		}
		const others = (agent: string): string =>
			`${names.find((half) => half.includes(agent))!.filter((name) => name !== agent)}`;
		await staysFor(Math.max(1_000, LASTS_MS - (Date.now() - cutAt)), async () => {
			for (const agent of cluster.agents) expect(`${agent.those('alive')}`).toBe(others(agent.name));
		});

		const healedAt = Date.now();
		await cluster.switchboard.heal();
		await cluster.isWhole();
		const steps = cluster.stepsSince(healedAt);
		figure(
			`partition healed: first contact after ${steps[0]!.at - healedAt} ms, whole after ${steps.at(-1)!.at - healedAt} ms`,
		);
		expect(await cluster.agree()).toBe(before);
		// Death records from the other half must not override members that are alive in this half.
		expect(cluster.deathsSince(healedAt).filter(({ from }) => from === 'alive')).toEqual([]);
	});
});
