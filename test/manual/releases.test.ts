// The changes of a running service in docs/deploying.md and docs/services/jobs.md, in simulated time: each safe order,
// and the harm without it.

import { describe, expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import type { NodeOptions, NodeProcess } from '../../src/testing/index.ts';
import { runSample, sampleOf } from '../support/samples.ts';
import { type Deployment, PERIOD_MS, type Release, withDeployment } from './deployment.ts';

const WORKER = { role: 'worker' };

interface Form {
	readonly key?: string;
	readonly tags?: Record<string, string>;
	readonly quorum?: number | undefined;
}

function schedule(service: Deployment, mesh: Mesh, form: Form = {}, isActive = (_dueAt: Date) => true): void {
	const { key = 'report', tags = {}, quorum } = form;
	mesh.group(tags).schedule(key, PERIOD_MS, ({ dueAt }) => isActive(dueAt) && service.report(dueAt), { quorum });
}

function own(service: Deployment, mesh: Mesh, { tags = {}, quorum }: Form = {}): void {
	mesh.group(tags).own('orders', service.consume, { quorum });
}

/** A release with a schedule and a job of `own`. */
function withJobs(service: Deployment, form: Form = {}, options?: Release['options']): Release {
	const jobs = (mesh: Mesh): void => {
		schedule(service, mesh, form);
		own(service, mesh, form);
	};
	return { options: options ?? (() => ({ tags: form.tags })), jobs };
}

async function expectEachDueTimeOnce(service: Deployment): Promise<void> {
	await service.cluster.sleep(2 * PERIOD_MS);
	expect({ repeated: service.repeated, skipped: service.skipped }).toEqual({ repeated: [], skipped: [] });
}

async function expectNoHarm(service: Deployment): Promise<void> {
	await expectEachDueTimeOnce(service);
	expect(service.consumers).toEqual({ now: 1, most: 1 });
}

function expectDoubleRuns({ repeated, consumers }: Deployment): void {
	expect(repeated).not.toEqual([]);
	expect(consumers.most).toBe(2);
}

describe('adding and removing jobs', () => {
	it.each([undefined, 3])('runs each due time once while an instance has the schedule, with quorum %s', (quorum) =>
		withDeployment(async (service) => {
			await service.start({}, 4);
			const addedAt = service.cluster.now;
			await service.replace(withJobs(service, { quorum }));
			await expectNoHarm(service);
			expect(service.dueTimes[0]).toBeLessThan(addedAt + 3 * PERIOD_MS);

			const [last, ...others] = service.names;
			for (const name of others) await service.stop(name).then(() => service.start({}));
			await expectEachDueTimeOnce(service);
			await service.stop(last!);
			expect(service.consumers).toEqual({ now: 0, most: 1 });
		}),
	);
});

describe('moving a job to a group', () => {
	it('runs it twice in a plain rollout', () =>
		withDeployment(async (service) => {
			await service.start(withJobs(service), 3);
			await service.roll(withJobs(service, { tags: WORKER }));
			expectDoubleRuns(service);
		}));

	it('runs each due time once with the switch of the page', () =>
		withDeployment(async (service) => {
			await service.start({ jobs: (mesh) => schedule(service, mesh) }, 3);
			// The switch is itself a due time.
			const switchAt = service.dateIn(40_000 - service.cluster.now);
			const code = sampleOf('docs/services/jobs.md', 'switchAt')
				.replace(/'20\d\d-.*Z'/, `${switchAt.getTime()}`)
				.replaceAll('60_000', `${PERIOD_MS}`);
			const options = () => ({ tags: WORKER });
			await service.roll({ options, jobs: (mesh) => new Function('mesh', 'sendReport', code)(mesh, service.report) });
			await service.sleepUntil(switchAt);
			await service.roll({ options, jobs: (mesh) => schedule(service, mesh, { tags: WORKER }) });
			await expectEachDueTimeOnce(service);
		}));
});

it.each<[string, Form, Form]>([
	['group', {}, { tags: WORKER }],
	['quorum', { quorum: 3 }, { quorum: 4 }],
])('a job of own never runs twice if a release without it comes before its new %s', (_, before, after) =>
	withDeployment(async (service) => {
		const release = (form: Form): Release => ({
			options: () => ({ tags: form.tags }),
			jobs: (mesh) => own(service, mesh, form),
		});
		await service.start(release(before), 5);
		await service.replace({}, release(after));
		await service.cluster.sleep(PERIOD_MS);
		expect(service.consumers).toEqual({ now: 1, most: 1 });
	}),
);

describe('changing a quorum', () => {
	it('runs the jobs twice in a partition during a plain rollout', () =>
		withDeployment(async (service) => {
			await service.start(withJobs(service), 1);
			await service.start(withJobs(service, { quorum: 2 }), 2);
			service.cluster.partition(service.names[0]!, service.names.slice(1));
			await service.cluster.sleep(30_000);
			expectDoubleRuns(service);
		}));

	it.each([
		{ from: undefined, to: 3, size: 4, sizeAtSwitch: 4 },
		{ from: 3, to: 4, size: 5, sizeAtSwitch: 5 },
		{ from: 3, to: 2, size: 4, sizeAtSwitch: 3 },
		{ from: 2, to: undefined, size: 3, sizeAtSwitch: 3 },
	])('from $from to $to runs each due time once with a switch to a new key', ({ from, to, size, sizeAtSwitch }) =>
		withDeployment(async (service) => {
			const [before, after] = [{ quorum: from }, { key: 'report-2', quorum: to }];
			await service.start({ jobs: (mesh) => schedule(service, mesh, before) }, size);
			const switchAt = service.dateIn(70_000);
			await service.replace({
				jobs(mesh) {
					schedule(service, mesh, before, (dueAt) => dueAt < switchAt);
					schedule(service, mesh, after, (dueAt) => dueAt >= switchAt);
				},
			});
			await service.stop(...service.names.slice(sizeAtSwitch));
			await service.sleepUntil(switchAt);
			await service.replace({ jobs: (mesh) => schedule(service, mesh, after) });
			await expectEachDueTimeOnce(service);
		}),
	);
});

describe('a change of the settings', () => {
	const [OLD, NEW] = [new Uint8Array(16).fill(1), new Uint8Array(16).fill(2)];
	type Options = NonNullable<Release['options']>;
	const keys =
		(...list: Uint8Array[]): Options =>
		() => ({ keys: list });
	const ports =
		(port: number, ...ofSeeds: string[]): Options =>
		(running) => ({ port, seeds: running.flatMap((name) => ofSeeds.map((suffix) => name + suffix)) });

	async function release(service: Deployment, first: Options, ...next: Options[]): Promise<void> {
		await service.start(withJobs(service, {}, first), 3);
		await service.roll(...next.map((options) => withJobs(service, {}, options)));
	}

	it.each<[string, Options, Options]>([
		['label', () => ({}), () => ({ label: 'shop' })],
		['key', keys(OLD), keys(NEW)],
	])('stalls without harm if one rollout changes the %s', (_, before, after) =>
		withDeployment(async (service) => {
			await release(service, before);
			const { jobs } = withJobs(service);
			const mesh = await service.cluster.start({ ...after(service.names), name: service.newName() }, jobs);
			await service.cluster.sleep(60_000);
			expect(mesh.readiness.ready).toBe(false);
			await expectNoHarm(service);
		}),
	);

	it.each<[string, Options, Options]>([
		[
			'label, and the seeds list the new instances',
			() => ({}),
			(running) => ({ label: 'shop', seeds: [...running, 'shop-3', 'shop-4', 'shop-5'] }),
		],
		['port', ports(7946, ''), ports(7950, '')],
	])('runs the jobs twice if one rollout changes the %s', (_, before, after) =>
		withDeployment(async (service) => {
			await release(service, before, after);
			expectDoubleRuns(service);
		}),
	);

	const BOTH = [':7946', ':7950'];
	it.each<[string, Options, Options[]]>([
		['port', ports(7946, ''), [ports(7946, ...BOTH), ports(7950, ...BOTH), ports(7950, '')]],
		['key', keys(OLD), [keys(OLD, NEW), keys(NEW, OLD), keys(NEW)]],
	])('does no harm if three releases change the %s, and are rolled back one by one', (_, first, steps) =>
		withDeployment(async (service) => {
			await release(service, first, ...steps, steps[1]!, steps[0]!, first);
			await expectNoHarm(service);
		}),
	);

	it('skips only the due times between the stop of all instances and the start with a label', () =>
		withDeployment(async (service) => {
			await service.start(withJobs(service), 3);
			await service.stop(...service.names);
			await service.cluster.sleep(21_000 - service.cluster.now);
			await service.start(
				withJobs(service, {}, () => ({ label: 'shop' })),
				3,
			);
			await service.cluster.sleep(2 * PERIOD_MS);
			expect([service.repeated, service.skipped]).toEqual([[], [10_000, 15_000, 20_000]]);
			expect(service.consumers).toEqual({ now: 1, most: 1 });
		}));
});

describe('blue/green', () => {
	/** Runs the code of the page as a process, whose timer is simulated. */
	async function startInstance(service: Deployment, colour: string, live: Set<string>, ran: Set<string>) {
		const { cluster } = service;
		let process: NodeProcess;
		let node: Mesh;
		const createMesh = (options: NodeOptions) =>
			cluster.start(options, (mesh, itsProcess) => {
				[node, process] = [mesh, itsProcess];
				schedule(service, mesh, {}, () => Boolean(ran.add(colour)));
				own(service, mesh);
			});
		async function repeat(callback: () => void, ms: number): Promise<void> {
			for (await process.sleep(ms); cluster.nodes.includes(node); await process.sleep(ms)) callback();
		}
		const names = {
			createMesh,
			setInterval: (callback: () => void, ms: number) => ({ unref: () => void repeat(callback, ms) }),
			options: { name: `${colour}-${service.newName()}` },
			colour,
			liveColours: async () => [...live],
		};
		await runSample('docs/deploying.md', 'liveColours', names);
		await node!.ready();
	}

	it('runs each due time once on the live colour, through a promotion, restarts, scaling and a rollback', () =>
		withDeployment(async (service) => {
			const live = new Set(['blue']);
			const ran = new Set<string>();
			const instancesOf = (colour: string) => service.names.filter((name) => name.startsWith(colour));
			async function start(colour: string, count: number): Promise<void> {
				for (let i = 0; i < count; i++) await startInstance(service, colour, live, ran);
			}
			async function promote(colour: string, former: string): Promise<void> {
				live.add(colour);
				await service.cluster.sleep(6_000);
				live.delete(former);
				await service.cluster.sleep(6_000);
			}
			async function expectOnly(colour: string): Promise<void> {
				ran.clear();
				await expectNoHarm(service);
				expect([...ran]).toEqual([colour]);
				for (const mesh of service.cluster.nodes) expect(mesh.route('user:42')[0].name).toContain(colour);
			}

			await start('blue', 3);
			await start('green', 3);
			await expectOnly('blue');
			await promote('green', 'blue');
			await expectOnly('green');
			for (const colour of ['green', 'blue'])
				for (const name of instancesOf(colour)) await service.stop(name).then(() => start(colour, 1));
			await expectOnly('green');
			await start('green', 3);
			await service.stop(...instancesOf('green').slice(0, 4));
			await expectOnly('green');
			await promote('blue', 'green');
			await service.stop(...instancesOf('green'));
			await expectOnly('blue');
		}));
});

describe('the drain of a Kubernetes node with two of four pods, and a quorum of 3', () => {
	/** The replacements of evicted pods take 20 s to start. */
	async function evict(service: Deployment, podsAtOnce: number): Promise<void> {
		const release = withJobs(service, { quorum: 3 });
		await service.start(release, 4);
		for (const pods = service.names.slice(0, 2); pods.length > 0;) {
			await service.stop(...pods.splice(0, podsAtOnce));
			await service.cluster.sleep(20_000);
			await service.start(release, podsAtOnce);
		}
	}

	it('skips due times without a budget', () =>
		withDeployment(async (service) => {
			await evict(service, 2);
			expect(service.skipped).not.toEqual([]);
		}));

	it('does no harm with a budget of one pod', () =>
		withDeployment(async (service) => {
			await evict(service, 1);
			await expectNoHarm(service);
		}));
});
