// Periodic jobs without a leader: each due time runs on the owner of the job's name.
//
//   npm run example -- scheduler

import { setTimeout as wait } from 'node:timers/promises';
import { createMesh, type Mesh } from 'longbow-mesh';
import { formatAddress } from 'longbow-mesh/swim';

const JOBS = ['backup', 'invoices', 'mail', 'reports', 'sync', 'thumbnails'];
const EVERY_MS = 50;

const runs: { readonly job: string; readonly dueAt: number; readonly by: string }[] = [];

const meshes: Mesh[] = [];
for (const name of ['node-1', 'node-2', 'node-3', 'node-4']) {
	const seeds = meshes.slice(0, 1).map(({ address }) => formatAddress(address));
	meshes.push(await createMesh({ name, seeds, bindHost: '127.0.0.1', port: 0 }));
}
await Promise.all(meshes.map((mesh) => mesh.ready({ members: meshes.length })));
for (const mesh of meshes) {
	for (const job of JOBS) mesh.schedule(job, EVERY_MS, ({ dueAt }) => runs.push({ job, dueAt: +dueAt, by: mesh.name }));
}

const runnersOf = (job: string): string[] => [...new Set(runs.filter((run) => run.job === job).map(({ by }) => by))];
while (JOBS.some((job) => runnersOf(job).length === 0)) await wait(20);
for (const job of JOBS) console.log(`${job} runs on ${runnersOf(job).join(' and ')}`);

// close() without leave() looks like a crash to the others. The job moves when they have declared the member dead.
const [job = ''] = JOBS;
const [victim] = runnersOf(job);
await meshes.find(({ name }) => name === victim)?.close();
const diedAt = Date.now();
console.log(`${victim} dies`);
runs.length = 0;
while (runnersOf(job).length === 0) await wait(20);
console.log(`${job} runs on ${runnersOf(job)[0]}, ${((Date.now() - diedAt) / 1_000).toFixed(1)} s later`);

await Promise.all(meshes.map((mesh) => mesh.close()));
const twice = runs.filter((run) =>
	runs.some((other) => other !== run && other.job === run.job && other.dueAt === run.dueAt),
);
console.log(`since then ${runs.length} runs, ${twice.length} of them of a job that ran on two members`);
