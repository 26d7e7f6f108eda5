// Tests the sections of a live snapshot: changes, shares, detection times and traffic.

import { describe, expect, it } from 'vitest';
import {
	type TestSource,
	testFacts,
	testMember,
	testSource,
	WALL_OFFSET_MS,
} from '../../../test/support/status-source.ts';
import type { Member, MeshEvent } from '../../swim/index.ts';
import type { LiveSnapshot } from './live.ts';
import { LiveView } from './live-view.ts';

function shown(source: TestSource): LiveSnapshot {
	const view = new LiveView(source, { origin: 'live', facts: testFacts, discovery: () => [] });
	view.refresh();
	return view.snapshot();
}

function many(count: number, fields: (i: number) => Partial<Member>): TestSource {
	return testSource(Array.from({ length: count }, (_, i) => testMember(`m${String(i).padStart(3, '0')}`, fields(i))));
}

describe('the time of the last change', () => {
	it('includes joins', () => {
		const source = many(2, () => ({}));
		expect(shown(source).mesh.changedAt).toBeNull();
		const why = { code: 'heard' } as const;
		source.emit({ type: 'state', seq: 1, at: 95_000, member: testMember('m001'), from: 'none', to: 'alive', why });
		expect(shown(source).mesh.changedAt).toBe(WALL_OFFSET_MS + 95_000);
	});
});

describe('local health', () => {
	it('is overloaded for as long as `why` says so', () => {
		const source = many(2, () => ({}));
		expect(shown(source).health.overloaded).toBeUndefined();
		source.emit({ type: 'stall', seq: 1, at: source.clock, lateMs: 2_000 });
		source.clock += 600_000;
		expect(shown(source).health).toMatchObject({ word: 'Good', overloaded: true });
		source.clock++;
		expect(shown(source).health.overloaded).toBeUndefined();
	});
});

describe('shares', () => {
	it('come from the ring, or from the weights if the ring is too large', () => {
		const small = shown(many(3, (i) => (i === 2 ? { state: 'dead' } : {})));
		expect([small.ring.measured, small.members.map(({ share }) => share)]).toEqual([true, [0.5, 0.5, 0]]);
		const source = many(151, (i) => (i === 7 ? { tags: { w: '50' } } : {}));
		const ring = { ...source.ring, shares: () => expect.unreachable('laid out for a viewer') };
		Object.defineProperty(source, 'ring', { value: ring });
		const large = shown(source);
		expect(large.ring).toMatchObject({ owners: 151, measured: false });
		expect([large.members[6]?.share, large.members[7]?.share]).toEqual([0.005, 0.25]);
	});
});

describe('detection', () => {
	it('reports the configured estimates and the measured medians', () => {
		const source = many(10, () => ({}));
		let seq = 0;
		const step = (at: number, member: string, from: Member['state'], to: Member['state']): MeshEvent => ({
			type: 'state',
			seq: ++seq,
			at,
			member: testMember(member),
			from,
			to,
			why: { code: 'heard' },
		});
		for (const [member, tookMs] of [
			['m001', 5_000],
			['m002', 5_200],
			['m003', 9_000],
		] as const) {
			source.emit(step(10_000, member, 'alive', 'suspect'));
			source.emit(step(10_000 + tookMs, member, 'suspect', 'dead'));
		}
		source.emit(step(30_000, 'm004', 'alive', 'suspect'));
		source.emit(step(30_400, 'm004', 'suspect', 'alive'));
		expect(shown(source).detection).toEqual({
			suspectMs: 350,
			deadMs: 5_350,
			measured: { deaths: 3, deadMs: 5_200, refutations: 1, refutedMs: 400 },
		});
		expect(shown(source).changes).toHaveLength(8);
	});
});

describe('seconds', () => {
	it('contain their completed probes and traffic, without gaps', () => {
		const source = testSource([testMember('a'), testMember('b')]);
		const { history, counters } = source;
		history.noteProbe('b', 'direct', 1, 10_100);
		counters.traffic.probe.bytesSent += 90;
		history.noteProbe('b', 'none', 0, 10_900);
		history.noteProbe('b', 'direct', 1, 11_200);
		counters.traffic.gossip.bytesReceived += 30;
		source.clock = 14_500;
		const { seconds, members } = shown(source);
		expect(seconds.map(({ at, probes }) => [at - WALL_OFFSET_MS, probes.length])).toEqual([
			[10_000, 2],
			[11_000, 1],
			[12_000, 0],
			[13_000, 0],
		]);
		expect(seconds[0]?.sent).toEqual([90, 0, 0, 0]);
		expect(seconds.slice(1).map(({ received }) => received[1])).toEqual([10, 10, 10]);
		expect(members[1]?.probes).toHaveLength(3);
	});
});
