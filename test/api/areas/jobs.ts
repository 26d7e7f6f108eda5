// Jobs: every process registers the same ones, and sometimes stops one and registers it again.

import type { Area, Instance, NodeWorld } from '../world.ts';

const JOBS = ['backup', 'invoices', 'mail'];

export function jobs(world: NodeWorld): Area {
	const active = new Set<string>();
	const register = ({ id, mesh, process }: Instance, job: string): (() => void) =>
		mesh.own(job, async (signal) => {
			const run = `${job} on ${id}`;
			world.check('job-runs-once-per-process', !active.has(run), `${run} overlaps its previous run`);
			active.add(run);
			await new Promise((resolve) => signal.addEventListener('abort', resolve));
			await process.sleep(world.pick([0, 100, 1_500]));
			active.delete(run);
		});
	return {
		async started(instance) {
			const [stop] = JOBS.map((job) => register(instance, job));
			await instance.process.sleep(world.below(10_000));
			stop?.();
			register(instance, JOBS[0]!);
		},
		async recovered() {
			for (const job of JOBS) {
				await world.eventually('job-runs-on-one-member', 10_000, () => {
					const runners = world.running.filter(({ id }) => active.has(`${job} on ${id}`));
					const isOnOwner = runners.length === 1 && runners[0]!.mesh.ring.owner(job) === runners[0]!.name;
					return !isOnOwner && `${job} runs on [${runners.map(({ id }) => id)}]`;
				});
			}
		},
	};
}
