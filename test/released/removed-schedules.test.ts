// A member removes schedules while their runs wait, on real sockets and beside a release that ignores `unstarted`.

import { expect, it } from 'vitest';
import type { Mesh, ScheduledRun } from '../../src/mesh/index.ts';
import { agree, at, start } from '../support/mesh.ts';
import { until } from '../support/until.ts';
import { createMeshOf } from './entry-points.ts';
import { rejectionsOf } from './rejections.ts';
import { describeReleases } from './release-build.ts';
import { RELEASE_0_9_0, RELEASE_0_10_0 } from './releases.ts';

const OPTIONS = { suspicionTimeoutMs: 10_000, onWarning: () => undefined };
const KEYS = Array.from({ length: 24 }, (_, i) => `tenant-${i}`);

await describeReleases(
	({ directory }) => {
		it('repeats no due time that a current member has left unstarted, and another current member runs it', async () => {
			const old = await start('old', OPTIONS, await createMeshOf(directory));
			const seeded = { ...OPTIONS, seeds: [at(old)] };
			const [remover, keeper] = [await start('remover', seeded), await start('keeper', seeded)];
			await agree([old, remover, keeper], 'keeper old remover');
			await Promise.all([old, remover, keeper].map((mesh) => mesh.ready()));
			const due = new Date(Date.now() + 2_000);
			const when = (after: Date): Date | null => (after < due ? due : null);
			const removal = new AbortController();
			const calls: { name: string; key: string; dueAt: Date }[] = [];
			for (const mesh of [old, remover, keeper]) {
				for (const key of KEYS) {
					const run = ({ dueAt }: ScheduledRun): void => {
						calls.push({ name: mesh.name, key, dueAt });
						if (mesh === remover) removal.abort();
					};
					mesh.schedule(key, when, run, mesh === remover ? { signal: removal.signal } : {});
				}
			}

			const isFinished = ({ status }: Mesh): boolean => status.jobs!.every(({ state }) => state === 'finished');
			await until('all have run', () => calls.length >= KEYS.length && [old, keeper].every(isFinished), 30_000);
			expect(calls.map(({ key }) => key).sort()).toEqual(KEYS.toSorted());
			expect(calls.map(({ dueAt }) => dueAt)).toEqual(KEYS.map(() => due));
			expect(calls.filter(({ name }) => name === 'remover')).toHaveLength(1);
			expect(keeper.status.jobs!.map(({ schedule }) => schedule!.runs![1]?.outcome)).toContain('aborted');
			expect(rejectionsOf(old)).toEqual([]);
		});
	},
	[RELEASE_0_9_0, RELEASE_0_10_0],
);
