// Parsing and validation of the `sim` flags.

import { describe, expect, it } from 'vitest';
import { drawRun, simulate } from '../../src/sim/index.ts';
import { captured } from '../../test/support/captured-terminal.ts';
import { applyNumbers, readRequest, type SimRequest } from './flags.ts';

function request(options: Record<string, unknown>): SimRequest {
	const { terminal } = captured();
	return readRequest({ name: 'sim', args: [], options, terminal, json: false, env: {} });
}

describe('sim flags', () => {
	it('default to 64 nodes for ten minutes on a LAN, with a reported seed', () => {
		const { weather, durationMs, seed, again, faults } = request({});
		expect([weather.nodes, weather.link.loss, durationMs, faults]).toEqual([64, 0.001, 600_000, []]);
		expect(seed).toBeGreaterThanOrEqual(0);
		expect(again).toBe(`longbow-mesh sim --seed ${seed}`);
	});

	it('set network conditions and protocol settings', () => {
		const { weather, host } = request({
			nodes: '10',
			loss: '0.03',
			rtt: '2ms',
			jitter: '500us',
			period: '1s',
			ackTimeout: '500ms',
			suspicionTimeout: '10s',
			udpOnly: true,
		});
		expect(weather).toMatchObject({ nodes: 10, streams: false, link: { loss: 0.03, delayMs: 1, jitterMs: 0.5 } });
		expect(host).toEqual({ protocolPeriodMs: 1_000, ackTimeoutMs: 500, suspicionTimeoutMs: 10_000 });
	});

	it('accept the name `messages` in --checks, which checks nothing', () => {
		const ran = (names: string) => simulate({ seed: 1, durationMs: 1_000, checks: request({ checks: names }).checks! });
		expect(ran('caps,messages').checks).toEqual(ran('caps').checks);
	});

	it('control whether refused connections count as evidence of a crash', () => {
		const { host, again } = request({ ignoreRefusals: true, seed: '3' });
		expect(host).toEqual({ deadOnRefusal: false });
		expect(again).toBe('longbow-mesh sim --ignore-refusals --seed 3');
		expect(request({}).host).toEqual({});
	});

	it('schedule partitions and crashes', () => {
		const { faults } = request({ nodes: '5', partition: ['30s@2m'], crash: ['n3@1m30s', '4@1s'] });
		expect(faults).toEqual([
			{ type: 'partition', at: 120_000, forMs: 30_000, side: ['n3', 'n4'], flapMs: 0 },
			{ type: 'crash', at: 90_000, host: 'n3' },
			{ type: 'crash', at: 1_000, host: 'n4' },
		]);
	});

	it('sweep in equal steps, and add crashes unless other faults are given', () => {
		const { sweep, steadyCrashes, durationMs, weather } = request({ sweep: 'loss=0..0.3' });
		expect(sweep?.values).toEqual([0, 0.05, 0.1, 0.15, 0.2, 0.25, 0.3]);
		expect([steadyCrashes, durationMs, weather.crashes]).toEqual([true, 120_000, 0]);
		expect(request({ sweep: 'loss=0..1:3', weather: 'storm' }).steadyCrashes).toBe(false);
		expect(request({ sweep: 'nodes=4..8:9' }).sweep?.values).toEqual([4, 5, 6, 7, 8]);
		const times = request({ sweep: 'suspicion-timeout=1s..3s:3' }).sweep!;
		expect(times.values.map(times.text)).toEqual(['1s', '2s', '3s']);
	});

	it('derive the fault profile from the seed with --weather drawn, as --hunt does', () => {
		const drawn = request({ weather: 'drawn', seed: '12', for: '30s' });
		expect(drawn.weather).toEqual(drawRun({ seed: 12 }).weather);
		expect(request({ weather: 'drawn', seed: '12', nodes: '5' }).weather).toEqual({ ...drawn.weather, nodes: 5 });
	});

	it('use a random fault profile per seed with --hunt unless one is given, and provide a command per run', () => {
		const hunt = request({ hunt: '5m', seed: '3' });
		expect([hunt.huntMs, hunt.huntWeather, hunt.durationMs]).toEqual([300_000, undefined, 30_000]);
		expect(hunt.commandFor(17)).toBe('longbow-mesh sim --for 30s --weather drawn --seed 17');
		const stormy = request({ hunt: '5m', weather: 'storm', seed: '3' });
		expect(stormy.huntWeather).toBe(stormy.weather);
		expect(stormy.commandFor(17)).toBe('longbow-mesh sim --for 30s --weather storm --seed 17');
	});

	it('are repeated with the seed in the command that reproduces the run', () => {
		const { again } = request({ weather: 'storm', nodes: '8', crash: ['3@2s'], for: '1m', html: 'x.html', seed: '7' });
		expect(again).toBe('longbow-mesh sim --nodes 8 --for 1m --weather storm --crash 3@2s --seed 7');
	});
});

it('a sweep step changes only the swept value', () => {
	const before = request({ seed: '1' });
	expect(applyNumbers(before, { loss: 0.5 })).toEqual({
		...before,
		weather: { ...before.weather, link: { ...before.weather.link, loss: 0.5 } },
	});
});

describe('invalid sim flags', () => {
	it.each([
		[{ loss: '30' }, '--loss 30: must be a share between 0 and 1, for example 0.03'],
		[{ loss: '3%' }, '--loss 3%: must be a share between 0 and 1, for example 0.03'],
		[{ nodes: '0' }, '--nodes 0: must be a whole number from 1 to 20000'],
		[{ for: '10' }, '--for 10: must be a duration with a unit, for example 100ms, 5s, 1m30s'],
		[{ seed: '-1' }, '--seed -1: must be a whole number from 0 to 4294967295'],
		[{ weather: 'fog' }, '--weather fog: must be one of calm, lan, cloud, storm, drawn'],
		[{ partition: ['30s'] }, '--partition 30s: must be a duration and a start time, for example 30s@2m'],
		[{ partition: ['9m@2m'] }, '--partition 9m@2m: must be over by the end of the run (--for 10m)'],
		[{ crash: ['n64@1m'] }, '--crash n64@1m: must be a node from n0 to n63 and a time, for example n0@2m'],
		[{ crash: ['n1@11m'] }, '--crash n1@11m: must be before the end of the run (--for 10m)'],
		[{ ackTimeout: '200ms' }, '--ack-timeout 200ms: must be less than --period, which is 200ms'],
		[{ sweep: 'loss=0.3..0' }, '--sweep loss=0.3..0: must be a rising range with 2 to 100 steps'],
		[
			{ sweep: 'loss=0..30' },
			'--sweep loss=0..30: must be a range in which loss is a share between 0 and 1, for example 0.03',
		],
		[{ sweep: 'constructor=1..2' }, '--sweep constructor=1..2: must be a flag and its range'],
		[{ sweep: 'ack-timeout=50ms..300ms' }, '--ack-timeout 216.7ms: must be less than --period, which is 200ms'],
		[{ sweep: 'colour=1..2' }, '--sweep colour=1..2: must be a flag and its range'],
		[{ checks: 'all,nothing' }, '--checks all,nothing: must be all, or one or more of incarnations'],
		[
			{ hunt: '5m', partition: ['1s@1s'] },
			'--hunt cannot be combined with --sweep, --html, --until, --scenario, --out, ',
		],
		[{ hunt: '5m', out: 'run.lbj' }, '--hunt cannot be combined with --sweep, --html, --until, --scenario, --out, '],
		[{ sweep: 'loss=0..1', out: 'run.lbj' }, '--out cannot be combined with --sweep'],
		[{ view: 'n3' }, '--view needs --out'],
		[{ out: 'run.lbj', view: 'n64' }, '--view n64: must be a node of this run, for example n0'],
		[{ scenario: 'none.json' }, '--scenario none.json: cannot be read as JSON (ENOENT'],
		[{ weather: 'a b' }, "--weather 'a b': must be one of"],
	])('rejects %j', (options, message) => {
		expect(() => request(options)).toThrow(message);
	});
});
