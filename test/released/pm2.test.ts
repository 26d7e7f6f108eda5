// The PM2 recipe of the release, unchanged, while `pm2 reload` changes its library to the current one and back.

import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { transformSync } from 'esbuild';
import { expect, it, onTestFinished } from 'vitest';
import { failuresOf } from '../manual/load.ts';
import { repository } from '../package/installed.ts';
import { outcomeOf } from '../support/balancer.ts';
import { underKeepAliveLoad } from '../support/keep-alive.ts';
import { startPm2, WORKERS } from '../support/pm2.ts';
import { hasPackages } from '../support/test-packages.ts';
import { until } from '../support/until.ts';
import { release } from './release-build.ts';

it.runIf(hasPackages('the PM2 recipe', 'pm2'))(
	'a reload to the current version and back fails no request',
	async () => {
		const project = mkdtempSync(join(tmpdir(), 'longbow-pm2-project-'));
		onTestFinished(() => rmSync(project, { recursive: true }));
		const [program, library] = [join(project, 'service.mjs'), join(project, 'node_modules/longbow-mesh')];
		const recipe = readFileSync(join(release, 'examples/recipes/pm2.ts'), 'utf8');
		writeFileSync(program, transformSync(recipe, { loader: 'ts' }).code);
		mkdirSync(join(project, 'node_modules'));
		symlinkSync(release, library);
		const pm2 = await startPm2(program);
		const isComplete = async () => (await outcomeOf(pm2.url)).text.includes(`"members":${WORKERS}`);
		await until('the workers form a cluster', isComplete, 60_000);

		const outcomes = await underKeepAliveLoad(
			() => pm2.url,
			async () => {
				for (const version of [repository, release]) {
					rmSync(library);
					symlinkSync(version, library);
					await pm2.reload();
				}
			},
		);
		expect(failuresOf(outcomes)).toEqual({});
		expect(new Set(outcomes.map(({ text }) => JSON.parse(text).by)).size).toBeGreaterThan(WORKERS);
		await pm2.expectCleanExits();
	},
);
