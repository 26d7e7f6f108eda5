// Schedules that are removed after their runs were announced, and before their functions were called.

import { describe, expect, it } from 'vitest';
import type { Mesh, ScheduledRun } from '../../src/mesh/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { startNodes } from '../support/simulated.ts';

const PERIOD_MS = 20_000;
const EPOCH_MS = Date.UTC(2026, 0, 1);

type When = Parameters<Mesh['schedule']>[1];
type Options = { readonly quorum?: number | undefined; readonly lateMs?: number };

const SINGLE_TIME = (after: Date): Date | null =>
	+after < EPOCH_MS + PERIOD_MS ? new Date(EPOCH_MS + PERIOD_MS) : null;

/** Three schedules that belong to `a`. Each call blocks its process for a whole turn, so the other runs wait. */
class Service {
	/** The member and the due time of each call. */
	readonly calls: string[] = [];
	readonly cluster: SimCluster;
	readonly warnings: readonly string[];

	constructor(cluster: TestCluster, warnings: readonly string[]) {
		this.cluster = cluster as SimCluster;
		this.warnings = warnings;
	}

	register(name: string, when: When = PERIOD_MS, options: Options = {}): (() => void)[] {
		const { cluster } = this;
		const keys = [...Array(100).keys()].filter((key) => cluster.node('a').owns(key)).slice(0, 3);
		const run = ({ dueAt }: ScheduledRun): void => {
			this.calls.push(`${name} ${+dueAt - EPOCH_MS}`);
			cluster.process(name).loop.block(100);
		};
		return keys.map((key) => cluster.node(name).schedule(key, when, run, options));
	}

	async removeAfterOneCall(when?: When, options?: Options): Promise<void> {
		const count = (): number => this.calls.filter((call) => call.startsWith('a ')).length;
		const before = count();
		const stops = this.register('a', when, options);
		await this.cluster.until(() => count() > before);
		for (const stop of stops) stop();
		expect(count()).toBe(before + 1);
	}

	async callsAfter(ms: number): Promise<string[]> {
		await this.cluster.sleep(ms);
		return this.calls;
	}
}

function withService(test: (service: Service) => Promise<void>): Promise<void> {
	const warnings: string[] = [];
	return runCluster({ onWarning: ({ code, message }) => warnings.push(`${code} ${message}`) }, async (cluster) => {
		await startNodes(cluster, ['a', 'b', 'c'], { protocolPeriodMs: 1_000 });
		await test(new Service(cluster, warnings));
	});
}

describe('the waiting run of a removed schedule', () => {
	it('is not called, and causes a warning', () =>
		withService(async (service) => {
			await service.removeAfterOneCall();
			expect(await service.callsAfter(8_000)).toEqual(['a 20000']);
			expect(service.warnings).toEqual([expect.stringMatching(/^MESH_SCHEDULE_ABORTED .*:20.000Z.* has not started/)]);
		}));

	it.each([undefined, 2])('starts on a member that keeps the schedule, with the quorum %s', (quorum) =>
		withService(async (service) => {
			service.register('b', PERIOD_MS, { quorum });
			await service.removeAfterOneCall(PERIOD_MS, { quorum });
			expect(await service.callsAfter(2_000)).toEqual(['a 20000', 'b 20000', 'b 20000']);
		}),
	);

	it.each<[string, When]>([
		['a period', PERIOD_MS],
		['a time after the previous one', (after) => new Date(+after + PERIOD_MS)],
		['a single time', SINGLE_TIME],
	])('starts and counts once after two reloads, with %s', (_, when) =>
		withService(async (service) => {
			await service.removeAfterOneCall(when);
			await service.removeAfterOneCall(when);
			service.register('a', when);
			expect(await service.callsAfter(8_000)).toEqual(Array(3).fill(service.calls[0]));
			expect(service.cluster.node('a').status.dueTimes).toEqual({ onTime: 3, late: 0, skipped: 0 });
		}),
	);

	it.each(['a', 'b'])('does not shift the later due times on %s', (name) =>
		withService(async (service) => {
			const when: When = (after) => SINGLE_TIME(after) ?? new Date(+after + PERIOD_MS);
			await service.removeAfterOneCall(when);
			await service.removeAfterOneCall(when);
			service.register(name, when);
			expect((await service.callsAfter(PERIOD_MS + 8_000)).slice(3)).toEqual(Array(3).fill(`${name} 40000`));
		}),
	);

	it('does not repeat a due time that follows it by a millisecond', () =>
		withService(async (service) => {
			await service.removeAfterOneCall(SINGLE_TIME);
			const last = EPOCH_MS + PERIOD_MS + 1;
			service.register('a', (after) => SINGLE_TIME(after) ?? (+after < last ? new Date(last) : null));
			expect(await service.callsAfter(8_000)).toEqual(['a 20000', 'a 20001', 'a 20001']);
		}));

	it('does not start if the new schedule lacks its due time', () =>
		withService(async (service) => {
			await service.removeAfterOneCall();
			service.register('a', 3_600_000);
			expect(await service.callsAfter(8_000)).toEqual(['a 20000']);
		}));

	it('does not start again if the other side of a partition has run it', () =>
		withService(async (service) => {
			service.register('b', SINGLE_TIME);
			await service.cluster.sleep(PERIOD_MS - 3_000 - service.cluster.now);
			service.cluster.partition(['a'], ['b', 'c']);
			await service.removeAfterOneCall(SINGLE_TIME);
			await service.cluster.sleep(15_000);
			service.cluster.heal();
			expect((await service.callsAfter(40_000)).sort()).toEqual(['a 20000', 'b 20000', 'b 20000', 'b 20000']);
			expect(service.cluster.node('b').member('a')?.state).toBe('alive');
		}));

	it.each(['leave', 'close'] as const)('starts on another member if %s follows in the same turn', (method) =>
		withService(async (service) => {
			const { cluster } = service;
			service.register('b');
			const stops = service.register('a');
			await cluster.until(() => service.calls.length > 0);
			cluster.process('a').loop.after(0, 'io', () => {
				for (const stop of stops) stop();
				void cluster.node('a')[method]();
			});
			expect(await service.callsAfter(10_000)).toEqual(['a 20000', expect.stringMatching(/ 20000$/), 'b 20000']);
		}),
	);

	it('is skipped with a warning once lateMs has passed', () =>
		withService(async (service) => {
			await service.removeAfterOneCall();
			await service.cluster.sleep(2_000);
			service.register('b', PERIOD_MS, { lateMs: 1_000 });
			expect(await service.callsAfter(8_000)).toEqual(['a 20000']);
			expect(service.warnings.at(-1)).toMatch(/^MESH_SCHEDULE_SKIPPED .*:20.000Z/);
		}));
});
