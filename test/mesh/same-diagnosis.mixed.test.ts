// The headline, the doctor and `why` name the same cause of a present fault, and give the same advice.

import { expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import type { CheckId, CheckReport } from '../../src/serve/doctor/index.ts';
import { whyDocument } from '../../src/status/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { headline } from '../support/conditions.ts';
import { examineSimulated } from '../support/simulated-doctor.ts';
import { seedsOfSuite } from '../support/slow.ts';

const NAMES = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];
const allBut = (name: string): string[] => NAMES.filter((each) => each !== name);

/** What the node `a` says. */
interface Situation {
	readonly start: (cluster: TestCluster) => unknown;
	readonly check: CheckId;
	readonly cause: RegExp;
	readonly advice: RegExp;
	/** The member whose `why` gives that advice too. */
	readonly member?: string;
}

const LOOK_FOR_DROPS = /look for dropped packets and errors on its host/i;

const SITUATIONS: Readonly<Record<string, Situation>> = {
	'another member loses packets': {
		start: (cluster) => cluster.link('b', allBut('b'), { loss: 0.2 }),
		check: 'udp-out',
		cause: /1 is degraded. b loses many packets/,
		advice: LOOK_FOR_DROPS,
		member: 'b',
	},
	'the node loses packets': {
		start: (cluster) => cluster.link('a', allBut('a'), { loss: 0.2 }),
		check: 'udp-out',
		cause: /1 is degraded. a loses many packets/,
		advice: LOOK_FOR_DROPS,
		member: 'a',
	},
	'a path without messages is cut': {
		start: (cluster) => cluster.partition('a', 'b'),
		check: 'messages',
		cause: /1 path is cut. b does not answer this node directly/,
		advice: /check routes and firewalls between this host and 10\.0\.0\.2/i,
		member: 'b',
	},
	'a subscriber is slow': {
		start: (cluster) => {
			cluster.node('a').subscribe('orders', () => cluster.sleep(2_000));
			repeat(cluster, 100, () => {
				for (let i = 0; i < 60; i++) void cluster.node('b').publish('orders', 'x');
			});
		},
		check: 'messages',
		cause: /1 topic is slow. the messages of orders wait/i,
		advice: /make its subscribers faster, or send less/i,
		member: 'a',
	},
	'a member keeps pausing': {
		start: (cluster) =>
			repeat(cluster, 8_500, async () => {
				cluster.pause('b');
				await cluster.sleep(1_500);
				cluster.resume('b');
			}),
		check: 'timing',
		cause: /b was suspected .* stalls|stall .* suspicions were about b/,
		advice: /run longbow-mesh doctor on b/,
	},
	'a node with another label keeps trying to join': {
		start: (cluster) => cluster.start({ name: 'x', label: 'other', streams: false, seeds: ['a'] }),
		check: 'label',
		cause: /10\.0\.0\.9.* its label differs from that of this node/i,
		advice: /give both the same label only if they should be one cluster/i,
	},
	'a job fails on every member': {
		start: (cluster) => cluster.nodes.map((mesh) => mesh.own('report', () => Promise.reject(new Error('no database')))),
		check: 'jobs',
		cause: /1 job (does not run|keeps failing). the job report failed on .: no database/i,
		advice: /fix the error/i,
	},
};

/** Runs the step again and again, until the test ends. */
function repeat(cluster: TestCluster, pauseMs: number, step: () => unknown): void {
	const loop = async (): Promise<void> => {
		for (;;) {
			await step();
			await cluster.sleep(pauseMs);
		}
	};
	loop().catch(() => undefined);
}

function withEight(seed: number, test: (cluster: TestCluster, a: Mesh) => Promise<void>): Promise<unknown> {
	return runCluster({ seed, onWarning: () => undefined }, async (cluster) => {
		for (const name of NAMES) await cluster.start({ name, streams: false });
		await cluster.sleep(15_000);
		await test(cluster, cluster.node('a'));
	});
}

/** The checks that fail `doctor --strict`. */
async function complaints(cluster: TestCluster, name: string): Promise<CheckReport[]> {
	const { checks } = await examineSimulated(cluster, name);
	return checks.filter(({ result }) => result === 'warn' || result === 'fail');
}

for (const [title, { start, check, cause, advice, member }] of Object.entries(SITUATIONS)) {
	for (const seed of seedsOfSuite(3, 1)) {
		it(`agrees if ${title}, with seed ${seed}`, () =>
			withEight(seed, async (cluster, a) => {
				await start(cluster);
				await cluster.sleep(57_000);
				const line = headline(a);
				if (member) expect(JSON.stringify(whyDocument(a.status, member))).toMatch(advice);
				const finding = (await complaints(cluster, 'a')).find(({ id }) => id === check);
				for (const text of [line, `${finding?.text} ${finding?.why} ${finding?.try}`]) {
					expect(text).toMatch(cause);
					expect(text).toMatch(advice);
				}
				expect(new Set(finding?.try).size).toBe(finding?.try.length);
			}));
	}
}

it('does not blame the timing for a cut path, and always pings that member', () =>
	withEight(1, async (cluster) => {
		cluster.partition('a', 'b');
		await cluster.sleep(57_000);
		for (let i = 0; i < 5; i++)
			expect((await complaints(cluster, 'a')).map(({ id }) => id)).toEqual(['udp-out', 'messages']);
	}));

it('finds nothing in a healthy cluster, also while its members are replaced', () =>
	withEight(1, async (cluster, a) => {
		const expectHealthy = async (): Promise<void> => {
			expect(await complaints(cluster, 'a')).toEqual([]);
			expect(headline(a)).toMatch(/^All \d members are alive\./);
		};
		await expectHealthy();
		for (const name of allBut('a')) {
			await cluster.node(name).leave();
			await expectHealthy();
			const next = await cluster.start({ name, streams: false, weight: 0, tags: { 'health-check': 'pending' } });
			await cluster.until(() => a.member(name)?.state === 'alive');
			await expectHealthy();
			await next.setTags({ w: '1' });
			await expectHealthy();
		}
	}));
