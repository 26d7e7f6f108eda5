// The doctor and `why` name a few slow members, and propose settings only for what concerns most of the cluster.

import { describe, expect, it } from 'vitest';
import type { CheckReport } from '../../src/serve/doctor/index.ts';
import { type NextStep, whyDocument } from '../../src/status/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { converged, startNodes } from '../support/simulated.ts';
import { examineSimulated } from '../support/simulated-doctor.ts';

const HEALTHY = ['a', 'b', 'c', 'd'];
const ALL = [...HEALTHY, 'worker'];
const FAR = { delayMs: 450 };
const SETTING = /LONGBOW_GOSSIP_/;

type Scenario = (cluster: TestCluster) => unknown;

/** Runs `test` when `fault` has lasted a minute. */
function withFault(fault: Scenario, test: Scenario, names = ALL, seed = 1): Promise<void> {
	return runCluster({ seed, timeoutMs: 900_000 }, async (cluster) => {
		await startNodes(cluster, names);
		await cluster.sleep(10_000);
		await fault(cluster);
		await cluster.sleep(60_000);
		await test(cluster);
	});
}

async function check(cluster: TestCluster, name: string, id = 'timing'): Promise<CheckReport> {
	return (await examineSimulated(cluster, name, { only: [id] })).checks[0]!;
}

function linkAll(cluster: TestCluster, faults: Parameters<TestCluster['link']>[2]): void {
	for (const [i, name] of HEALTHY.entries()) cluster.link(name, ALL.slice(i + 1), faults);
}

async function pauseWorker(cluster: TestCluster): Promise<void> {
	for (let i = 0; i < 4; i++) {
		cluster.pause('worker');
		await cluster.sleep(2_000);
		cluster.resume('worker');
		await cluster.sleep(5_000);
	}
}

describe('the check timing', () => {
	const FAULTS: [string, Scenario][] = [
		['is busy', (cluster) => cluster.busy('worker', { turnMs: 1_000 })],
		['pauses', pauseWorker],
		['loses packets', (cluster) => cluster.link('worker', HEALTHY, { loss: 0.5, tcp: false })],
	];

	it.each(FAULTS)('names a member that %s, and proposes no setting on any member', async (_, fault) => {
		const test = async (cluster: TestCluster): Promise<void> => {
			for (const name of HEALTHY)
				expect((await check(cluster, name)).try).toEqual(['run longbow-mesh doctor on worker']);
			expect((await check(cluster, 'worker')).try).toEqual([
				expect.stringMatching(/^longbow-mesh doctor --only .*clock/),
			]);
		};
		for (const seed of [1, 2]) await withFault(fault, test, ALL, seed);
	});

	it('makes its advice depend on the doctor of the only other member, which may be busy', () =>
		withFault(
			(cluster) => cluster.link('a', 'worker', FAR),
			async (cluster) => {
				const [advice] = (await check(cluster, 'a')).try;
				expect(advice).toMatch(/ACK_TIMEOUT=1300ms .* unless longbow-mesh doctor on worker finds it busy$/);
			},
			['a', 'worker'],
		));

	it('names the members of a distant region, whose own doctors propose timeouts', () =>
		withFault(
			(cluster) => cluster.link(['d', 'worker'], ['a', 'b', 'c'], FAR),
			async (cluster) => {
				expect((await check(cluster, 'a')).try).toEqual(['run longbow-mesh doctor on d, worker']);
				expect((await check(cluster, 'd')).try[0]).toContain('LONGBOW_GOSSIP_ACK_TIMEOUT=1300ms');
			},
		));

	it('proposes timeouts for a slow network, and not for the slowest member in it', () =>
		withFault(
			(cluster) => {
				linkAll(cluster, FAR);
				cluster.link('worker', HEALTHY, { delayMs: 1_200 });
			},
			async (cluster) => {
				const [settings, , doctor] = (await check(cluster, 'a')).try;
				expect(settings).toContain('LONGBOW_GOSSIP_ACK_TIMEOUT=1300ms');
				expect(doctor).toBe('run longbow-mesh doctor on worker');
			},
		));

	it('passes in a slow network once its advice is obeyed', () =>
		withFault(
			(cluster) => linkAll(cluster, FAR),
			async (cluster) => {
				const [advice] = (await check(cluster, 'a')).try;
				expect(advice).toMatch(/ACK_TIMEOUT=1300ms .*PERIOD=2600ms .*SUSPICION_TIMEOUT=65s on every member/);
				const settings = { ackTimeoutMs: 1_300, protocolPeriodMs: 2_600, suspicionTimeoutMs: 65_000 };
				for (const name of ALL) {
					await cluster.restart(name, settings);
					await converged(cluster);
				}
				await cluster.sleep(120_000);
				for (const name of ALL) expect(await check(cluster, name)).toMatchObject({ result: 'pass' });
			},
		));

	it('offers a longer suspicion timeout against false deaths if all members lose packets', () =>
		withFault(
			(cluster) => linkAll(cluster, { loss: 0.35, tcp: false }),
			async (cluster) => {
				const [advice] = (await check(cluster, 'a')).try;
				expect(advice).toBe('LONGBOW_GOSSIP_SUSPICION_TIMEOUT=10s on every member, if live members are declared dead');
			},
		));
});

it('the check mtu proposes smaller packets only where most paths are narrow', () =>
	withFault(
		(cluster) => cluster.link('worker', ['a', 'b'], { mtuBytes: 1_300 }),
		async (cluster) => {
			const found = await check(cluster, 'a', 'mtu');
			expect(found.text).toContain('(to worker)');
			expect(found.try.join()).not.toMatch(SETTING);
			expect((await check(cluster, 'worker', 'mtu')).try[0]).toContain('LONGBOW_GOSSIP_PACKET_BYTES=1200');
		},
		['a', 'b', 'worker'],
	));

describe('why', () => {
	/** The next steps that the healthy members give for a flapping worker in the course of a minute. */
	async function stepsFor(fault: Scenario): Promise<NextStep[]> {
		const steps: NextStep[] = [];
		const collect = async (cluster: TestCluster): Promise<void> => {
			for (let i = 0; i < 20; i++) {
				const documents = HEALTHY.map((name) => whyDocument(cluster.node(name).status, 'worker'));
				steps.push(...documents.flatMap((why) => (why?.likely.code === 'flapping' ? why.next : [])));
				await cluster.sleep(3_000);
			}
		};
		for (const seed of [1, 2]) await withFault(fault, collect, ALL, seed);
		return steps;
	}

	it('sends the user to the doctor of a busy member, and proposes no setting', async () => {
		const steps = await stepsFor((cluster) => cluster.busy('worker', { turnMs: 1_500 }));
		expect(steps).toContainEqual({
			command: 'longbow-mesh doctor',
			about: 'run this on worker, to see whether it is busy',
		});
		expect(steps.map(({ command }) => command).join()).not.toMatch(SETTING);
	});

	it('does not derive the ack timeout for a slow network from the pauses of one member', async () => {
		const steps = await stepsFor(async (cluster) => {
			linkAll(cluster, { ...FAR, loss: 0.3, tcpLoss: 0.3 });
			await cluster.sleep(20_000);
			await pauseWorker(cluster);
		});
		const timeouts = steps.filter(({ setting }) => setting === 'ackTimeout').map(({ value }) => Number(value));
		expect(timeouts).not.toEqual([]);
		expect(Math.max(...timeouts)).toBeLessThanOrEqual(2_550);
	});

	it('proposes an ack timeout if all members are far apart', async () => {
		const steps = await stepsFor((cluster) => linkAll(cluster, { ...FAR, loss: 0.3, tcpLoss: 0.3 }));
		expect(steps).toContainEqual(expect.objectContaining({ command: 'LONGBOW_GOSSIP_ACK_TIMEOUT=1300ms' }));
	});
});
