// Jobs of `own` that cannot run, or could run twice: what the members do about it, and what they report.

import { expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { keyOf, withJobs } from '../support/jobs.ts';
import { casesOfSuite, slowIt } from '../support/slow.ts';

it('reports an owner that reaches too few voters, on both sides', () =>
	withJobs(async ({ cluster, start, work, warnings }) => {
		const nodes = await start(['a', 'b', 'c', 'd', 'e']);
		cluster.partition('a', ['c', 'd', 'e']);
		for (const mesh of nodes) mesh.own(keyOf(nodes[0]), work(mesh.name), { quorum: 3 });
		await cluster.sleep(30_000);
		expect(nodes.map(({ status }) => status.jobs?.[0]?.reason)).toEqual(['votes', ...Array(4).fill('unconfirmed')]);
		expect(warnings).toHaveLength(5);
		expect(warnings).toContainEqual(expect.stringMatching(/^a MESH_JOB_NOT_RUNNING.* it has 2 of 3 votes/));
		cluster.heal();
		await cluster.sleep(12_000);
		expect(nodes.map(({ status }) => status.jobs?.[0]?.state)).toEqual(['running', ...Array(4).fill('standby')]);
	}));

it.each([undefined, 2])('reports an aborted run that never returns, with quorum %s', (quorum) =>
	withJobs(async ({ cluster, start, log, work, warnings }) => {
		const [a, b] = await start(['a', 'b']);
		for (const mesh of [a, b]) mesh.own(keyOf(a), work(mesh.name, 1e9), { quorum });
		await cluster.until(() => log.length > 0);
		await a.setTags({ w: '0' });
		if (!quorum) await a.setTags({ w: '1' });
		await cluster.sleep(30_000);
		expect(a.status.jobs).toMatchObject([{ state: 'stopping', reason: 'stuck' }]);
		expect(warnings).toContainEqual(expect.stringMatching(/^a MESH_JOB_STUCK/));
		expect(warnings).toContainEqual(expect.stringMatching(/NOT_RUNNING.* previous run on (a|this node) has not ended/));
	}),
);

it.each(casesOfSuite([0, 100, 200, 700]))(
	'leaves its votes to an aborted run while the voters restart, %i ms apart',
	(gapMs) =>
		withJobs(async ({ cluster, log, work }) => {
			for (const name of ['a', 'b', 'c'])
				await cluster.start({ name }, (mesh) => mesh.own('k', work(name, 20_000), { quorum: 2 }));
			const old = (await cluster.until(() => log[0]))[0]!;
			await cluster.node(old).setTags({ w: '0' });
			for (const { name } of cluster.nodes.filter((mesh) => mesh.name !== old)) {
				await cluster.sleep(gapMs);
				await cluster.node(name).leave();
				await (await cluster.restart(name)).ready();
			}
			await cluster.until(() => log.length === 4);
			expect(log.slice(0, 3)).toEqual([`${old} starts`, `${old} aborts`, `${old} ends`]);
		}),
);

it('warns of a key that is registered twice, runs both, and escapes the key', () =>
	withJobs(async ({ cluster, log, work, warnings }) => {
		const a = await cluster.start({ name: 'a' });
		a.own('other', work('stopped'))();
		for (const key of ['other', 'x\n\u001b[2J', 'x\n\u001b[2J']) a.own(key, work('a'));
		await cluster.sleep(2_000);
		expect(log).toHaveLength(3);
		expect(warnings).toEqual([expect.stringMatching(/^a MESH_JOB_DUPLICATE.* job x\\x0a\\x1b\[2J twice/)]);
	}));

slowIt('warns once of the surge in a rolling update, and on every member of a group that stays too large', () =>
	withJobs(async ({ cluster, warnings }) => {
		const add = (name: string): Promise<Mesh> =>
			cluster.start({ name }, (mesh) => mesh.own('k', () => 0, { quorum: 2 }));
		for (const name of ['x', 'y', 'z']) await add(name);
		await cluster.sleep(6_000);
		for (const name of ['f', 'e', 'd', 'c', 'b']) {
			await (await add(name)).ready();
			await cluster.sleep(10_000);
			await cluster.nodes[0]!.leave();
		}
		expect(warnings).toEqual([expect.stringMatching(/^x MESH_QUORUM_UNSAFE/)]);
		await add('a');
		await cluster.sleep(62_000);
		expect(warnings).toHaveLength(5);
	}),
);

slowIt('warns once of the surge in a rolling update while tags change', () =>
	withJobs(async ({ cluster, warnings }) => {
		const add = (name: string): Promise<Mesh> =>
			cluster.start({ name }, async (mesh, { sleep }) => {
				mesh.own('k', () => 0, { quorum: 2 });
				for (let load = 0; mesh.self.state !== 'left'; load++) {
					await mesh.setTags({ load: `${load}` });
					await sleep(400);
				}
			});
		for (const name of ['x', 'y', 'z']) await add(name);
		await cluster.sleep(6_000);
		for (const name of ['c', 'b', 'a']) {
			await (await add(name)).ready();
			await cluster.nodes[0]!.leave();
		}
		expect(warnings).toEqual([expect.stringMatching(/^x MESH_QUORUM_UNSAFE/)]);
	}),
);

slowIt('sends no more for many jobs that wait for votes than for running ones', () =>
	withJobs(async ({ cluster, start, log, work }) => {
		const nodes = await start(['a', 'b', 'c']);
		for (const mesh of nodes) for (let i = 0; i < 600; i++) mesh.own(i, work(mesh.name), { quorum: 2 });
		const bytesIn = async (ms: number): Promise<number> => {
			const before = nodes[0].status.counters.streamBytesSent;
			await cluster.sleep(ms);
			return nodes[0].status.counters.streamBytesSent - before;
		};
		await cluster.sleep(500);
		const waiting = await bytesIn(4_000);
		expect(log).toEqual([]);
		await cluster.sleep(4_000);
		expect(log).toHaveLength(600);
		expect(waiting).toBeGreaterThan(0);
		expect(waiting).toBeLessThanOrEqual(await bytesIn(4_000));
	}),
);

it.each(casesOfSuite([22_000, 28_000, 34_000, 60_000]))(
	'blames the missing voters, and nothing else, for a schedule that lacks them for %i ms',
	(missingMs) =>
		withJobs(async ({ cluster, warnings }) => {
			const start = (name: string) =>
				cluster.start({ name }, (mesh) => mesh.schedule('invoices', 10_000, () => undefined, { quorum: 3 }));
			for (const name of 'abcd') await start(name);
			await cluster.sleep(15_000);
			await Promise.all([cluster.node('a').leave(), cluster.node('b').leave()]);
			await cluster.sleep(missingMs);
			await start('e');
			await cluster.sleep(20_000);
			const cause = 'the quorum needs 3 voting members, and the cluster has 2; start more members';
			expect(warnings).toEqual([expect.stringContaining(cause), expect.stringContaining(cause)]);
			expect(cluster.node('c').status.jobs![0]).not.toHaveProperty('downSince');
		}),
);

slowIt('blames the missing voters if they go just before a waiting due time is reported', () =>
	withJobs(async ({ cluster, start, warnings }) => {
		const [a] = await start(['a', 'b', 'c', 'd']);
		await cluster.sleep(10_000 - cluster.now);
		// These stay members through b, but their votes do not arrive.
		cluster.partition('a', ['c', 'd']);
		a.schedule('invoices', 20_000, () => undefined, { quorum: 3 });
		await cluster.sleep(32_000);
		await Promise.all([cluster.node('c').leave(), cluster.node('d').leave()]);
		await cluster.until(() => warnings.length > 0);
		expect(warnings).toEqual([expect.stringContaining('the quorum needs 3 voting members, and the cluster has 2')]);
	}),
);
