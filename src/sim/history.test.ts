// Tests that generated fault histories are stable across releases, and that every fault has a description.

import { describe, expect, it } from 'vitest';
import { seededRandom } from '../base/index.ts';
import { drawHistory, type Fault } from './history.ts';
import { WEATHERS } from './weather.ts';
import { weatherText } from './weather-text.ts';

describe('drawHistory', () => {
	it("generates the same faults as the first release for that release's fault profile", () => {
		const { refusals, refusingLinks, streamCuts, machineCrashes, proxies, ...storm } = WEATHERS.storm;
		const history = drawHistory(storm, seededRandom(5), 60_000);
		expect(history.filter(({ type }) => type === 'cut' || type === 'crash')).toEqual([
			{ type: 'crash', at: 7_469, host: 'n14' },
			{ type: 'cut', at: 10_346, forMs: 5_005, from: 'n11', to: 'n6' },
			{ type: 'crash', at: 13_983, host: 'n13', back: { afterMs: 9_065, moves: true } },
			{ type: 'crash', at: 22_146, host: 'n6', back: { afterMs: 4_234, moves: false } },
			{ type: 'crash', at: 40_455, host: 'n5', back: { afterMs: 7_864, moves: false } },
			{ type: 'cut', at: 43_828, forMs: 677, to: 'n1' },
		]);
		expect(drawHistory(WEATHERS.storm, seededRandom(5), 60_000)).toEqual(history);
	});

	it('includes refused connections and machine crashes if the profile enables them', () => {
		const weather = { ...WEATHERS.storm, refusals: 1, streamCuts: 3, machineCrashes: 1 };
		const history = drawHistory(weather, seededRandom(5), 60_000);
		const text = weatherText(weather, history);
		for (const words of ['refusing partition', 'refusing cut', 'closed TCP port', 'machine crash'])
			expect(text).toContain(words);
	});

	it('adds resets, a mass crash and a lossy host to the other faults, which stay the same', () => {
		const weather = { ...WEATHERS.storm, resets: 1, streamResets: 2, massCrash: 0.5, hostLoss: 0.4 };
		const history = drawHistory(weather, seededRandom(5), 60_000);
		const others = drawHistory(WEATHERS.storm, seededRandom(5), 60_000);
		expect(history).toEqual(expect.arrayContaining(others.map((fault) => expect.objectContaining(fault))));
		expect(weatherText(weather, history)).toMatch(/2 resetting partitions.* 4 connection resets.* 2 lossy links/);
		const crashedAt = history.filter(({ type }) => type === 'crash').map(({ at }) => at);
		expect(Math.max(...crashedAt.map((at) => crashedAt.filter((other) => other === at).length))).toBe(8);
	});
});

describe('weatherText', () => {
	it('names every kind of fault', () => {
		const time = { at: 0, forMs: 2_000 };
		const history: Fault[] = [
			{ type: 'partition', ...time, side: ['n1'], flapMs: 0 },
			{ type: 'partition', ...time, side: ['n1'], flapMs: 0, refuses: true },
			{ type: 'cut', ...time, to: 'n1' },
			{ type: 'cut', ...time, to: 'n1', refuses: true },
			{ type: 'cut', ...time, to: 'n1', streamsOnly: true },
			{ type: 'cut', ...time, to: 'n1', streamsOnly: true, refuses: true },
			{ type: 'crash', at: 0, host: 'n1' },
			{ type: 'crash', at: 0, host: 'n1', machine: true },
		];
		expect(weatherText({ ...WEATHERS.calm, refusingLinks: 0.5, proxies: 0.1 }, history)).toBe(
			'no loss, delay 0.2ms +0.1ms, 50% of links refusing TCP, 10% of hosts behind a TCP proxy, ' +
				'1 partition ≤ 2.0s, 1 refusing partition ≤ 2.0s, 1 one-way cut ≤ 2.0s, 1 refusing cut ≤ 2.0s, ' +
				'1 full accept queue ≤ 2.0s, 1 closed TCP port ≤ 2.0s, 1 crash, 1 machine crash',
		);
	});
});
