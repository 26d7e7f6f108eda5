// The alerts on the metrics of simulated clusters: none for planned changes, and a critical one for every split.

import { expect, it } from 'vitest';
import { runCluster } from '../../src/testing/index.ts';
import { describeWith } from './support/programs.ts';
import { JOBS, Scrapes } from './support/scrapes.ts';

const HAS_FIRED = 'count_over_time(ALERTS{alertstate="firing"}[1h])';
/** At each evaluation of the last minute. */
const STAYS_CRITICAL = 'count_over_time(ALERTS{alertstate="firing",severity="critical"}[1m]) >= 4';
/** Longer than any critical alert needs, in seconds. */
const SETTLE = 225;

/** Members with a job. Their names are single letters, so that a string lists several. */
class Service extends Scrapes {
	quorum: number | undefined;

	async start(names: string, options: { readonly label?: string } = {}): Promise<void> {
		for (const name of names) {
			// A longer period makes the simulation cheaper.
			const mesh = await this.cluster.start({ name, protocolPeriodMs: 1_000, ...options });
			mesh.own('job', () => undefined, { quorum: this.quorum });
			this.add(mesh);
		}
	}

	async stop(names: string, scrapedAfterLeave = 0): Promise<void> {
		const leaves = [...names].map((name) => this.cluster.node(name).leave());
		await this.run(1 + scrapedAfterLeave);
		await Promise.all(leaves);
		for (const name of names) this.remove(name);
	}

	/** Restarts one batch every `period` seconds. */
	async roll(batches: Iterable<string>, away: number, period: number): Promise<void> {
		for (const batch of batches) {
			await this.stop(batch);
			await this.run(away - 1);
			await this.start(batch);
			await this.run(period - away);
		}
	}

	async each(names: string, pause: number, step: (name: string) => Promise<unknown>): Promise<void> {
		for (const name of names) {
			await step(name);
			await this.run(pause);
		}
	}

	split(...sides: string[]): void {
		for (const [i, side] of sides.slice(1).entries())
			this.cluster.partition([...side], [...sides.slice(0, i + 1).join('')]);
	}
}

type Change = (service: Service) => unknown;

async function alertsAfter(members: string, change: Change, query: string, quorum?: number): Promise<string[]> {
	const scrapes = await runCluster({ timeoutMs: 3_600_000, onWarning: () => undefined }, async (cluster) => {
		const service = new Service(cluster);
		service.quorum = quorum;
		await service.start(members);
		await service.run(SETTLE);
		await change(service);
		await service.run(SETTLE + 60);
		return service;
	});
	return scrapes.alerts(query);
}

const inEveryJob = (...alerts: string[]): string[] =>
	alerts.flatMap((alert) => JOBS.map(({ name }) => `${alert} ${name}`)).sort();

const TEN = 'abcdefghij';

const PLANNED: readonly (readonly [title: string, members: string, change: Change, quorum?: number])[] = [
	['a rollout', TEN, (s) => s.roll(TEN, 10, 16)],
	['a rollout in step with the scrapes', 'abcdef', (s) => s.roll('abcdef', 10, 60)],
	['a rollout in which one member is always away', 'abcd', (s) => s.roll('abcd'.repeat(4), 15, 15)],
	['a rollout in batches', 'abcdef', (s) => s.roll(['ab', 'cd', 'ef'], 40, 60)],
	['a slow rollout of two members', 'ab', (s) => s.roll('abab', 70, 80)],
	['a rollout that interrupts a job at each step', 'abcdef', (s) => s.roll('abcdef', 20, 47), 6],
	[
		'a rollout that starts each replacement first',
		'abcdef',
		(s) =>
			s.each('abcdef', 29, async (name) => {
				await s.start(name.toUpperCase());
				await s.run(30);
				await s.stop(name);
			}),
	],
	[
		'a rollout of two processes that outlive their leave',
		'ab',
		(s) =>
			s.each('abab', 5, async (name) => {
				await s.stop(name, 30);
				await s.run(20);
				await s.start(name);
			}),
	],
	['a gradual scale-up', 'a', (s) => s.each(TEN.slice(1), 25, (name) => s.start(name))],
	['a sudden scale-up', 'a', (s) => s.start(TEN.slice(1))],
	['a gradual scale-down', TEN, (s) => s.each(TEN.slice(1), 25, (name) => s.stop(name))],
	['a sudden scale-down', TEN, (s) => s.stop(TEN.slice(1))],
	['a scale-down whose processes outlive their leave', TEN, (s) => s.each(TEN.slice(1), 0, (name) => s.stop(name, 30))],
];

const SPLITS: readonly (readonly [title: string, members: string, change: Change])[] = [
	['equal halves', 'abcd', (s) => s.split('ab', 'cd')],
	['equal thirds', 'abcdef', (s) => s.split('ab', 'cd', 'ef')],
	['unequal sides', 'abcde', (s) => s.split('ab', 'cde')],
	['equal sides that never met', 'ab', (s) => s.start('cd', { label: 'other' })],
	[
		'sides with members that are not scraped',
		'abcde',
		async (s) => {
			for (const name of 'bde') s.remove(name);
			await s.run(SETTLE);
			s.split('ab', 'cde');
			await s.run(60);
		},
	],
];

describeWith('promtool', 'alerts on a scraped cluster', () => {
	it.for(PLANNED)('none fires in %s', async ([, members, change, quorum]) => {
		expect(await alertsAfter(members, change, HAS_FIRED, quorum)).toEqual([]);
	});

	it.for(SPLITS)('a split into %s is critical', async ([, members, change]) => {
		expect(await alertsAfter(members, change, STAYS_CRITICAL)).toEqual(inEveryJob('LongbowViewsDiffer'));
	});

	it.each(['b', 'bcd'])('a member that is cut off from %s is reported as alone', async (others) => {
		const alerts = await alertsAfter(`a${others}`, (s) => s.split('a', others), STAYS_CRITICAL);
		expect(alerts).toEqual(inEveryJob('LongbowAlone', 'LongbowViewsDiffer'));
	});

	it('a scale-down below the quorum of a job is critical', async () => {
		expect(await alertsAfter('abc', (s) => s.stop('c'), STAYS_CRITICAL, 3)).toEqual(inEveryJob('LongbowJobDown'));
	});
});
