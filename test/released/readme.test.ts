// The programs in the README of the release run with the packed tarball of the current build.

import { afterAll, beforeAll, it } from 'vitest';
import { type InstalledPackage, installPackage } from '../package/installed.ts';
import { checkFirstProgram, checkHttpService, readmePrograms } from '../package/readme-programs.ts';
import { release } from './release-build.ts';

let installed: InstalledPackage;
beforeAll(() => {
	installed = installPackage();
});
afterAll(() => installed?.[Symbol.dispose]());

const [app = '', service = ''] = readmePrograms(release);
it('the first program agrees on an owner', () => checkFirstProgram(installed.project, app));
it('the HTTP service loses no request when a process stops', () => checkHttpService(installed.project, service));
