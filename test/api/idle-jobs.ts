// One long obstacle for a job of `own` or `schedule`: the job must run all the same, or be reported.

import { addWorker } from './job-seed.ts';
import { partition, stagger } from './uneven.ts';
import type { Instance, NodeWorld } from './world.ts';

const KEY = 'invoices';
const PERIOD_MS = 2_000;
const REPORT = new RegExp(`(no reachable member runs|a due time has waited for 25 s for) the job ${KEY}`);
const REPORTED_MS = 30_000;

interface Scene {
	readonly world: NodeWorld;
	readonly owner: Instance;
	readonly others: readonly string[];
	/** Makes the current or next run ignore its signal. */
	hang(): void;
	/** Removes the job from the owner. */
	stop(): void;
}

const OBSTACLES: Readonly<Record<string, (scene: Scene) => unknown>> = {
	ownerReachesOne: ({ world, owner, others }) => partition(world, [owner.name], others.slice(1)),
	ownerIsNotHeard: ({ world, owner, others }) => partition(world, [owner.name], others, { oneWay: true }),
	ownerPauses: ({ owner }) => owner.process.loop.pause(),
	ownerLacksJob: ({ stop }) => stop(),
	othersFail: ({ world, others }) => stagger(world, others, (name) => world.cluster.vanish(name)),
	allDrain: ({ world }) => Promise.all(world.running.map(({ mesh }) => mesh.setTags({ w: '0' }))),
	async ownerKeepsCrashing({ world, owner }) {
		for (const upMs = world.pick([700, 3_000]); ; await world.cluster.sleep(upMs))
			await world.cluster.restart(owner.name);
	},
	async runHangs({ world, owner: { mesh }, hang }) {
		hang();
		await world.cluster.sleep(PERIOD_MS);
		await mesh.setTags({ w: '0' });
		if (world.chance(0.5)) await mesh.setTags({ w: '1' });
	},
};

/** `warnings` receives the node, the code and the message of each warning. */
export async function runIdleJobs(world: NodeWorld, warnings: string[]): Promise<void> {
	const { cluster } = world;
	const size = world.pick([2, 3, 3, 5]);
	const options = { quorum: world.chance(0.6) ? Math.floor(size / 2) + 1 : undefined };
	const isScheduled = world.chance(0.5);
	const stops = new Map<Instance, () => void>();
	/** Until when the job has nothing more to do. */
	let servedUntil = 0;
	let hangs = false;
	world.areas.push({
		started(instance) {
			const run = async (signal: AbortSignal): Promise<void> => {
				do {
					servedUntil = cluster.now + (isScheduled ? PERIOD_MS : 0);
					await instance.process.sleep(500);
				} while (!isScheduled && !signal.aborted);
				if (hangs) await new Promise(() => undefined);
			};
			const { mesh } = instance;
			const schedule = (): (() => void) => mesh.schedule(KEY, PERIOD_MS, ({ signal }) => run(signal), options);
			stops.set(instance, isScheduled ? schedule() : mesh.own(KEY, run, options));
		},
	});
	// The time to suspect a paused owner counts too, so probes are not much slower than by default.
	const timing = { protocolPeriodMs: 400, suspicionTimeoutMs: world.pick([3_000, 60_000]) };
	for (let i = 0; i < size; i++) await addWorker(world, timing);
	await cluster.sleep(7_000);
	const owner = world.latest(world.running[0]!.mesh.ring.owner(KEY)!);
	const others = world.running.filter((each) => each !== owner).map(({ name }) => name);
	const [kind, obstacle] = world.pick(Object.entries(OBSTACLES));
	cluster.log(`${kind} for ${isScheduled ? 'schedule' : 'own'} on ${owner.id}, quorum ${options.quorum}`);
	warnings.length = 0;
	void obstacle({ world, owner, others, hang: () => (hangs = true), stop: () => stops.get(owner)!() });
	for (const until = cluster.now + REPORTED_MS + 8_000; cluster.now < until; await cluster.sleep(500)) {
		if (cluster.now < servedUntil + REPORTED_MS) continue;
		const jobs = world.running.flatMap(({ mesh }) => mesh.status.jobs ?? []);
		const hasReason = jobs.some(({ reason }) => reason !== null && reason !== 'not-due');
		world.check('idle-job-is-reported', hasReason, `no reason in ${JSON.stringify(jobs)}`);
		const hasWarning = warnings.some((text) => REPORT.test(text));
		world.check('idle-job-is-reported', hasWarning, `no warning among: ${warnings}`);
	}
}
