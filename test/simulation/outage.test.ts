// The cluster health summary after crashes, a zone outage, partitions and a rolling restart.

import { describe, expect, it } from 'vitest';
import { clock } from '../../src/base/index.ts';
import { LiveView, plainText, type StatusSource, verdictOf } from '../../src/status/index.ts';
import { type Bench, bench, untilState } from '../support/why-bench.ts';

const ABOUT = {
	origin: 'simulated',
	facts: () => ({ version: '', node: '', keys: 0, label: null, loop: null }),
	discovery: () => [],
} as const;

/** The summary that the dashboard and the monitor show for one node. */
function summary({ source, hosts }: Bench, observer = 0): { kind: string; text: string; split: unknown } {
	const status: StatusSource = source(hosts[observer]!);
	const view = new LiveView(status, ABOUT);
	view.refresh();
	const snapshot = view.snapshot();
	const verdict = verdictOf(snapshot, { now: snapshot.at, times: clock(true), host: '' });
	return {
		kind: verdict.kind,
		text: plainText([...verdict.line, ' ', ...verdict.detail]),
		split: snapshot.mesh.split,
	};
}

const zoned = (zones: number) => (i: number) => ({ tags: { zone: `eu-1${'abc'[i % zones]}` } });

function kill(rig: Bench, ...members: number[]): void {
	for (const member of members) rig.world.kill(rig.hosts[member]!);
	for (const member of members) untilState(rig, 0, member, 'dead');
}

describe('the cluster health summary', () => {
	it('reports two killed members of eight as separate crashes', () => {
		const rig = bench(8);
		kill(rig, 5, 6);
		expect(summary(rig)).toMatchObject({ kind: 'not-alive', split: null });
		expect(summary(rig).text).toMatch(/^2 dead\. The other 6 agree\. n\d died /);
		expect([5, 6].map((member) => rig.why(0, member).likely.code)).toEqual(['process', 'process']);
	});

	it('reports a killed zone as one outage, not as a split', () => {
		const rig = bench(9, undefined, zoned(3));
		kill(rig, 2, 5, 8);
		expect(summary(rig)).toMatchObject({ kind: 'not-alive', split: null });
		expect(summary(rig).text).toMatch(
			/^3 dead\. The other 6 agree\. 3 died within [\d.]+ s, all in eu-1c: they crashed together, or the network is partitioned\. $/,
		);
		expect(rig.why(0, 2).likely.code).toBe('outage');
	});

	it('reports three isolated members as an outage, and as a partition once it has healed', () => {
		const rig = bench(8);
		const isAway = (name: string): boolean => Number(name.slice(1)) >= 5;
		rig.world.passes = (from, to) => isAway(from) === isAway(to);
		for (const member of [5, 6, 7]) untilState(rig, 0, member, 'dead');
		expect(summary(rig).text).toContain('they crashed together, or the network is partitioned');
		expect(rig.why(0, 6).likely.code).toBe('outage');
		rig.world.passes = () => true;
		rig.world.until(() => rig.world.complete, 60_000, 'healed');
		expect(summary(rig).kind).toBe('well');
		expect(rig.why(0, 6).likely).toMatchObject({
			code: 'partition',
			text: expect.stringContaining('the network was partitioned'),
		});
	});

	it('reports a one-way partition as an outage, or as a split if a late accusation crosses it', () => {
		const isAway = (name: string): boolean => Number(name.slice(1)) >= 5;
		const seen = new Set<string>();
		// Only a late accusation proves that the other side still runs, and few histories have one.
		for (let seed = 1; seed <= 60 && seen.size < 2; seed++) {
			const rig = bench(8, { streams: false, seed });
			rig.world.passes = (from, to) => isAway(from) || !isAway(to);
			for (const member of [5, 6, 7]) untilState(rig, 0, member, 'dead');
			const { kind, text, split } = summary(rig);
			if (kind === 'split') expect(split).toMatchObject({ here: 5, elsewhere: 3, zone: null });
			else expect(text).toContain('they crashed together, or the network is partitioned');
			seen.add(kind);
		}
		expect([...seen].sort()).toEqual(['not-alive', 'split']);
	});

	it('reports only the crashed member after a partition has healed', () => {
		const rig = bench(8);
		const isAway = (name: string): boolean => Number(name.slice(1)) >= 5;
		rig.world.passes = (from, to) => isAway(from) === isAway(to);
		kill(rig, 4);
		for (const member of [5, 6, 7]) untilState(rig, 0, member, 'dead');
		expect(summary(rig)).toMatchObject({ kind: 'not-alive', split: null });
		rig.world.passes = () => true;
		for (const member of [5, 6, 7]) untilState(rig, 0, member, 'alive');
		rig.world.run(5_000);
		expect(summary(rig).text).toMatch(/^1 of 8 is dead\. The other 7 agree\. n4 died /);
	});

	it('reports neither a split nor an outage during a rolling restart', () => {
		const rig = bench(6);
		for (const member of [1, 2, 3, 4, 5]) {
			rig.world.kill(rig.hosts[member]!);
			rig.world.run(2_000);
			rig.hosts[member] = rig.world.add(`n${member}`);
			rig.world.discover(rig.hosts[member]!, [rig.hosts[0]!]);
			for (let second = 0; second < 8; second++) {
				rig.world.run(1_000);
				expect(summary(rig)).toMatchObject({ split: null, text: expect.not.stringContaining('together') });
			}
		}
		expect(summary(rig).kind).toBe('well');
	});
});
