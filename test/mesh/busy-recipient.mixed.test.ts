// A busy member that many others send to stays alive, and answers them all (X37: links of a busy member).

import { expect, it } from 'vitest';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { dialedBy } from '../support/cut-paths.ts';
import { startNodes } from '../support/simulated.ts';
import { casesOfSuite } from '../support/slow.ts';

interface Load {
	readonly members: number;
	readonly turnMs: number;
	/** What each sender sends in a second. */
	readonly messages: number;
	readonly requests: number;
}

const LOADS: Load[] = [
	{ members: 12, turnMs: 300, messages: 0, requests: 10 },
	{ members: 50, turnMs: 300, messages: 5, requests: 1 },
	{ members: 30, turnMs: 500, messages: 0, requests: 25 },
];
const LOAD_MS = 15_000;

const namesOf = (count: number): string[] => Array.from({ length: count }, (_, i) => `n${i}`);

async function repeat(cluster: TestCluster, perSecond: number, send: () => Promise<unknown>): Promise<void> {
	const calls: Promise<unknown>[] = [];
	for (let count = 0; count < (perSecond * LOAD_MS) / 1_000; count++) {
		calls.push(send());
		await cluster.sleep(1_000 / perSecond);
	}
	await Promise.all(calls);
}

it.each(casesOfSuite(LOADS, 0))(
	'$members members send $messages messages and $requests requests a second to one with turns of $turnMs ms',
	({ members, turnMs, messages, requests }) => {
		const problems = new Set<string>();
		return runCluster(
			{ onWarning: ({ code }) => code === 'MESH_PATH_BROKEN' && problems.add(code) },
			async (cluster) => {
				const [busy, ...senders] = await startNodes(cluster, namesOf(members));
				busy!.handle('get', () => 'ok');
				for (const mesh of cluster.nodes) {
					mesh.on('dead', ({ name }) => problems.add(`${name} is dead`));
					mesh.on('missed', () => problems.add(`${mesh.name} has missed messages`));
				}
				const load = senders.map(async (mesh, i) => {
					await cluster.sleep(7 * i);
					await Promise.all([
						repeat(cluster, messages, () => mesh.send('n0', 'event')),
						repeat(cluster, requests, () => mesh.request('n0', 'get').catch(({ code }) => problems.add(code))),
					]);
				});
				await cluster.sleep(2_000);
				cluster.busy('n0', { turnMs });
				await Promise.all(load);
				expect([...problems]).toEqual([]);
			},
		);
	},
);

it.each(
	casesOfSuite([
		['an idle member dials none', undefined, false],
		['a busy member dials some', 300, true],
	]),
)('%s of 12 senders of ten packets a second', (_, turnMs, dials) =>
	runCluster({}, async (cluster) => {
		const [recipient, ...senders] = await startNodes(cluster, namesOf(13));
		if (turnMs) cluster.busy('n0', { turnMs });
		await Promise.all(senders.map((mesh) => repeat(cluster, 10, () => mesh.send('n0', 'event'))));
		expect(dialedBy(recipient!).length > 0).toBe(dials);
	}),
);
