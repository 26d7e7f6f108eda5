// The programs in the README of each release run with the packed tarball of the current build.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type InstalledPackage, installPackage } from '../package/installed.ts';
import { checkFirstProgram, checkHttpService, readmePrograms } from '../package/readme-programs.ts';
import { agree, at, start } from '../support/mesh.ts';
import { runInTest } from '../support/run-in-test.ts';
import { describeReleases } from './release-build.ts';
import { LATER_RELEASES, RELEASE_0_1_0_A } from './releases.ts';

const OPTIONS = { suspicionTimeoutMs: 10_000 };

let installed: InstalledPackage;
beforeAll(() => {
	installed = installPackage();
});
afterAll(() => installed?.[Symbol.dispose]());

await describeReleases(
	({ directory }) => {
		const [app = '', ring = ''] = readmePrograms(directory);

		it('the first program prints an owner, a join and a death, and leaves on SIGINT', async () => {
			const seed = await start('seed', OPTIONS);
			const code = app.replace("seeds: ['10.0.0.2:7946']", `seeds: ['${at(seed)}'], bindHost: '127.0.0.1', port: 0`);
			expect(code).not.toBe(app);
			writeFileSync(join(installed.project, 'first.mjs'), code);
			const program = runInTest(process.execPath, ['first.mjs'], { cwd: installed.project });
			const prints = (line: RegExp) => program.until(`${line}`, () => line.test(program.stdout), 60_000);
			await prints(/^(api-1|seed)$/m);
			const peer = await start('peer', { ...OPTIONS, seeds: [at(seed)] });
			await prints(/^peer joined$/m);
			await agree([seed, peer], 'api-1 peer seed');
			await peer.close();
			await prints(/^peer is gone: \w/m);
			expect(await program.end('SIGINT')).toBe(0);
			await agree([seed], 'seed');
			expect(seed.status.member('api-1')?.state).toBe('left');
		});

		it('the second program builds a ring', () => {
			const code = `${ring}\nconsole.log(ring.owners('user:4711', 2).join())`;
			expect(installed.run('ring.mjs', code)).toMatch(/^(red|green|blue),(red|green|blue)\n$/);
		});
	},
	[RELEASE_0_1_0_A],
);

await describeReleases(({ directory }) => {
	const [app = '', service = ''] = readmePrograms(directory);
	it('the first program agrees on an owner', () => checkFirstProgram(installed.project, app));
	it('the HTTP service loses no request when a process stops', () => checkHttpService(installed.project, service));
}, LATER_RELEASES);
