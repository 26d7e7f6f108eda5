// The findings and suggested settings of the check `timing`.

import { describe, expect, it } from 'vitest';
import { loadConfig, OPTIONS } from '../../../../agent/config/index.ts';
import { testMember, testSource } from '../../../../test/support/status-source.ts';
import { asVariable } from '../../../status/index.ts';
import type { DoctorContext } from '../context.ts';
import { type CheckReport, checkReport } from '../report.ts';
import { checkTiming, judgeTiming, type Timing } from './timing.ts';

const DEFAULTS = { ackTimeoutMs: 100, protocolPeriodMs: 200, suspicionTimeoutMs: 5_000 };

function timing(rttMs: number, fields: Partial<Timing> = {}): Timing {
	return { rttsMs: [rttMs, rttMs], suspicions: 0, refuted: 0, lost: 0, isLosing: false, ...fields };
}

function judge(...args: Parameters<typeof judgeTiming>): CheckReport {
	return checkReport('timing', judgeTiming(...args), asVariable);
}

describe('the timing check', () => {
	it('passes in a fast network', () => {
		expect(judge(timing(6.2, { lost: 0.007 }), DEFAULTS)).toMatchObject({
			result: 'pass',
			text: 'rtt p99 6.2ms against ackTimeout 100ms; lost 0.7%',
		});
	});

	it('warns while many pings are lost, but not about a few or about earlier losses', () => {
		expect(judge(timing(2, { lost: 0.82, isLosing: true }), DEFAULTS)).toMatchObject({
			result: 'warn',
			text: '82% of probes got no direct ack',
			data: { lost: 0.82 },
		});
		expect(judge(timing(2, { lost: 0.02, isLosing: true }), DEFAULTS).result).toBe('pass');
		expect(judge(timing(2, { lost: 0.82 }), DEFAULTS)).toMatchObject({
			result: 'pass',
			text: 'rtt p99 2.0ms against ackTimeout 100ms; lost 82% earlier, or to members that had failed or are cut off',
		});
	});

	it.each([
		[3, 1, 'pass'],
		[4, 2, 'pass'],
		[3, 3, 'warn'],
		[4, 1, 'warn'],
	])('with %i refuted suspicions, %i of them of this node, has the result %s', (refuted, ofThisNode, result) => {
		expect(judge(timing(2, { suspicions: refuted, refuted, ofThisNode }), DEFAULTS).result).toBe(result);
	});

	it('proposes no timeouts if this node is busy, but names its event loop', () => {
		const found = judge(timing(3_800, { busy: 'this node is busy' }), DEFAULTS);
		expect(found).toMatchObject({ result: 'warn', text: 'this node is busy; rtt p99 3.8s' });
		expect(found.try).toEqual(['longbow-mesh doctor --only clock']);
	});

	it('needs no tuning for round trips that the timeouts follow', () => {
		expect(judge(timing(300), DEFAULTS)).toMatchObject({
			result: 'pass',
			text: expect.stringContaining('the adapted timeout 450ms'),
		});
		expect(judge(timing(900), DEFAULTS).result).toBe('warn');
	});

	it('proposes longer timeouts for round trips of 1.4s', () => {
		const found = judge(timing(1_400, { suspicions: 31, refuted: 31 }), DEFAULTS);
		expect(found.result).toBe('warn');
		expect(found.text).toBe('rtt p99 1.4s is above ackTimeout 100ms; 31 suspicions in 10m, all refuted');
		expect(found.try[0]).toBe(
			'LONGBOW_GOSSIP_ACK_TIMEOUT=2s LONGBOW_GOSSIP_PROTOCOL_PERIOD=4s LONGBOW_GOSSIP_SUSPICION_TIMEOUT=100s on every member (based on the measured round trips), unless the doctors of other members find only this node slow',
		);
		expect(found.try[1]).toContain('longbow-mesh sim --rtt 1400ms --ack-timeout 2s --period 4s');
	});

	it.each([710, 990, 1_400, 2_500, 3_330])('proposes values for %d ms that the configuration accepts', (rttMs) => {
		const [settings = ''] = judge(timing(rttMs), DEFAULTS).try;
		const pairs = settings
			.split(' on every')[0]!
			.split(' ')
			.map((pair) => pair.split('=') as [string, string]);
		const { config, warnings } = loadConfig({ env: Object.fromEntries(pairs), hostName: 'h' });
		expect(warnings).toEqual([]);
		expect(config.gossip.ackTimeout).toBeGreaterThanOrEqual(1.4 * rttMs);
		expect(pairs.every(([name]) => Object.values(OPTIONS).some(({ env }) => env === name))).toBe(true);
	});

	it('warns about round trips close to the longest adapted timeout, and changes only settings that are too short', () => {
		const found = judge(timing(750), { ...DEFAULTS, protocolPeriodMs: 10_000, suspicionTimeoutMs: 600_000 });
		expect(found.text).toContain('is above ackTimeout 100ms');
		expect(found.try[0]).toMatch(/^LONGBOW_GOSSIP_ACK_TIMEOUT=1050ms on every member/);
	});

	it('suggests no suspicion timeout when it is auto', () => {
		const [settings] = judge(timing(1_400), { ...DEFAULTS, suspicionTimeoutMs: 'auto' }).try;
		expect(settings).not.toContain('SUSPICION');
	});

	it('suggests a longer suspicion timeout for refuted suspicions in a fast network', () => {
		const found = judge(timing(2, { suspicions: 4, refuted: 4 }), DEFAULTS);
		expect(found.result).toBe('warn');
		expect(found.text).toBe(
			'rtt p99 2.0ms is well below ackTimeout 100ms, but there were 4 suspicions in 10m, all refuted',
		);
		expect(found.try.join()).toContain('LONGBOW_GOSSIP_SUSPICION_TIMEOUT=10s');
		expect(judge(timing(2, { suspicions: 2, refuted: 1 }), DEFAULTS).result).toBe('pass');
	});
});

it('says that this node is busy even if it has measured no round trip since its last stall', async () => {
	const rttMs = (name: string): number | undefined => (name === 'b' ? 3_000 : undefined);
	const source = Object.assign(testSource([testMember('a'), testMember('b')]), { rttMs });
	source.emit({ type: 'stall', seq: 1, at: 99_500, lateMs: 3_000, usual: true });
	const { text } = await checkTiming({ source, paths: async () => [] } as unknown as DoctorContext);
	expect(text).toMatch(/^this node is busy/);
});

it('counts the refutations of this node, except those of its own outdated record', async () => {
	const source = Object.assign(testSource([testMember('a'), testMember('b')]), { rttMs: () => 1 });
	for (const by of ['a', 'b', '']) source.emit({ type: 'refuted', seq: 1, at: 99_000, by, incarnation: 2 });
	const { data } = await checkTiming({ source, paths: async () => [] } as unknown as DoctorContext);
	expect(data).toMatchObject({ suspicions: 2, refuted: 2 });
});
