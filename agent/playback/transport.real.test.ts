// Playback controls for simulated runs and journals: play, seek, step and switch views.

import { afterEach, describe, expect, it } from 'vitest';
import { readJournal } from '../../src/journal/index.ts';
import { type Fault, type SimulateOptions, simulate, WEATHERS } from '../../src/sim/index.ts';
import { memberObjects } from '../../src/status/index.ts';
import { until } from '../../test/support/until.ts';
import { ViewJournal } from '../sim/view-journal.ts';
import { journalPlayable } from './journal-playable.ts';
import type { Playable } from './playable.ts';
import { SimRecord } from './sim-playable.ts';
import { Transport, type TransportOptions } from './transport.ts';

const CRASH: Fault = { type: 'crash', host: 'n2', at: 8_000 };
const RUN: SimulateOptions = {
	seed: 7,
	durationMs: 20_000,
	weather: { ...WEATHERS.calm, nodes: 6 },
	history: [CRASH],
};

function simulated(allFollowed?: number): Playable {
	const record = new SimRecord();
	return record.playable(RUN, simulate({ ...RUN, observe: record.observe }), allFollowed);
}

function recorded(): Playable {
	const journal = new ViewJournal('n0');
	simulate({ ...RUN, observe: (cluster) => journal.observe(cluster) });
	const file = journal.finish();
	return journalPlayable({ unit: 'record', read: () => readJournal(file) });
}

const open: Transport[] = [];
afterEach(async () => {
	for (const transport of open.splice(0)) await transport.close();
});

async function started(playable: Playable, options?: TransportOptions): Promise<Transport> {
	const transport = new Transport(playable, options);
	open.push(transport);
	await arrived(transport);
	return transport;
}

const arrived = (transport: Transport): Promise<boolean> => until('it has arrived', () => !transport.state.seeking);

const stateOf = ({ source }: Transport, name: string): string | undefined =>
	memberObjects(source)
		.find(({ ID }) => ID === name)
		?.Status.toString();

describe.each([
	['a simulated run', () => simulated()],
	['a journal', recorded],
])('%s', (_, make) => {
	it('starts paused shortly before the first state change', async () => {
		const playable = make();
		const [first, second] = playable.marks;
		expect(first).toMatchObject({ member: 'n2', to: 'suspect' });
		expect(second).toMatchObject({ member: 'n2', to: 'dead' });
		expect(first?.atMs).toBeGreaterThan(8_000);
		const transport = await started(playable);
		expect(transport.state.playing).toBe(false);
		expect(transport.state.positionMs).toBeGreaterThanOrEqual((first?.atMs ?? 0) - 2_000);
		expect(transport.state.positionMs).toBeLessThan(first?.atMs ?? 0);
		expect(stateOf(transport, 'n2')).toBe('0');
	});

	it('steps through the state changes, then to the end', async () => {
		const transport = await started(make());
		const seen: (string | undefined)[] = [];
		for (let step = 0; step < 2; step++) {
			transport.command({ step: true });
			await arrived(transport);
			seen.push(stateOf(transport, 'n2'));
		}
		expect(seen).toEqual(['1', '2']);
		transport.command({ step: true });
		await arrived(transport);
		expect(transport.state.positionMs).toBe(transport.state.durationMs);
	});

	it('restores the earlier state when seeking backwards', async () => {
		const transport = await started(make(), { startMs: 18_000 });
		expect(stateOf(transport, 'n2')).toBe('2');
		const later = transport.source;
		transport.command({ seekMs: 7_000 });
		await arrived(transport);
		expect(transport.source).not.toBe(later);
		expect(stateOf(transport, 'n2')).toBe('0');
		expect(transport.state.positionMs).toBeGreaterThanOrEqual(7_000);
		expect(transport.state.positionMs).toBeLessThan(7_500);
	});

	it('reports the target of a seek as its position, also between two steps of the replay', async () => {
		const transport = await started(make(), { startMs: 18_000 });
		transport.command({ seekMs: 17_950 });
		expect(transport.state).toMatchObject({ positionMs: 17_950, seeking: true });
		await arrived(transport);
		expect(transport.state.positionMs).toBe(17_950);
	});

	it('plays at the set speed, stops at the end, and restarts on the next play', async () => {
		const transport = await started(make(), { startMs: 15_000, speed: 100 });
		transport.command({ play: true });
		expect(transport.state.playing).toBe(true);
		await until('it has stopped at its end', () => !transport.state.playing);
		expect(transport.state.positionMs).toBe(transport.state.durationMs);
		transport.command({ speed: 1, play: true });
		await until('it plays from the beginning', () => !transport.state.seeking && transport.state.positionMs < 10_000);
		expect(transport.state.playing).toBe(true);
		transport.command({ play: false });
		const { positionMs } = transport.state;
		await new Promise((resolve) => setImmediate(resolve));
		expect(transport.state.positionMs).toBe(positionMs);
	});

	it('rejects invalid commands without changing state', async () => {
		const transport = await started(make());
		const before = transport.state;
		for (const command of [
			{ speed: 0 },
			{ speed: 101 },
			{ speed: Number.NaN },
			{ seekMs: -1 },
			{ seekMs: 1e9 },
			{ seenFrom: 'nobody' },
			{ play: 'yes' as unknown as boolean },
			{ step: true, speed: '9' as unknown as number },
		]) {
			expect(() => transport.command(command)).toThrow(RangeError);
		}
		expect(transport.state).toEqual(before);
	});
});

describe('playback of a simulated run', () => {
	it('shows the view of any node', async () => {
		const transport = await started(simulated(), { startMs: 7_000 });
		expect(transport.source.config.name).toBe('n0');
		transport.command({ seenFrom: 'n4' });
		expect(transport.source.config.name).toBe('n4');
		expect(transport.source.members).toHaveLength(6);
	});

	it('steps to the crash of the node whose view is shown', async () => {
		const transport = await started(simulated(), { startMs: 7_000 });
		transport.command({ seenFrom: 'n2', step: true });
		await arrived(transport);
		expect(transport.state).toMatchObject({ positionMs: 8_000, down: { cause: 'crashed', sinceMs: 8_000 } });
	});

	it('lists the members on which views differ, until they converge', async () => {
		const transport = await started(simulated(), { startMs: 7_000 });
		transport.command({ everyone: true });
		expect(transport.state.differing).toEqual([]);
		transport.command({ step: true });
		await arrived(transport);
		// Nodes receive a suspicion at different times; small steps expose the difference.
		transport.command({ seekMs: 8_000 });
		await arrived(transport);
		const seen = new Set<string>();
		for (let at = 8_000; at < 14_500; at += 100) {
			transport.command({ seekMs: at });
			await arrived(transport);
			for (const { member, views } of transport.state.differing) {
				seen.add(member);
				expect(views.reduce((sum, { count }) => sum + count, 0)).toBe(5);
				expect(views.length).toBeGreaterThan(1);
			}
		}
		expect([...seen].every((member) => member === 'n2')).toBe(true);
		expect(transport.state.differing).toEqual([]);
	});

	it('replays a large run to the same position when switching views', async () => {
		const transport = await started(simulated(5), { startMs: 14_000 });
		expect(transport.source.config.name).toBe('n0');
		transport.command({ seenFrom: 'n5' });
		await arrived(transport);
		expect(transport.source.config.name).toBe('n5');
		expect(transport.state.positionMs).toBe(14_000);
		expect(stateOf(transport, 'n2')).toBe('2');
	});
});

describe('a run in small steps and without checkers', () => {
	it('is byte-identical to the checked run', () => {
		for (const seed of [3, 11]) {
			const options = { seed, durationMs: 5_000 };
			expect(simulate({ ...options, checks: [], stepMs: 100 }).stateHash).toBe(simulate(options).stateHash);
		}
	});
});
