// Runs the programs in the README and the manual from the packed tarball, and checks their documented behaviour.
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createHashRing } from '../../src/ring/index.ts';
import { sampleOf } from '../support/samples.ts';
import { type InstalledPackage, installPackage, repository } from './installed.ts';
import { checkFirstProgram, checkHttpService, readmePrograms } from './readme-programs.ts';

const readme = readFileSync(join(repository, 'README.md'), 'utf8');
const app = sampleOf('README.md', 'function report()');
const [, service = ''] = readmePrograms(repository);

let installed: InstalledPackage;

beforeAll(() => {
	installed = installPackage();
});

afterAll(() => installed?.[Symbol.dispose]());

/** The owner of the key among three members that are named as in the README. */
function ownerOf(key: string, firstPort: number): string {
	const ring = createHashRing();
	for (const i of [0, 1, 2]) ring.add(`api-${firstPort + i}`);
	return ring.owner(key) as string;
}

describe('README.md', () => {
	it('names the tarball that npm pack creates', () => {
		expect(readme).toContain(`\`${basename(installed.tarball)}\``);
	});

	it('first program: processes agree on an owner, detect a leave and warn about a name conflict', async () => {
		expect(readme).toContain(`print \`3 here; user:42 belongs to ${ownerOf('user:42', 7946)}\``);
		await checkFirstProgram(installed.project, app);
	}, 60_000);
});

describe('docs/guide/routing.md', () => {
	it('HTTP service: all processes give the same response, and no request fails when one stops', async () => {
		expect(service).toContain(`responds with \`/user:42 from ${ownerOf('/user:42', 3000)}\``);
		await checkHttpService(installed.project, service);
	}, 90_000);

	it('has a hash ring example that compiles in strict mode and runs', () => {
		const code = sampleOf('docs/guide/routing.md', 'createHashRing');
		expect(installed.compile({ 'ring.ts': code })).toBe('');
		expect(installed.run('ring.mjs', code)).toMatch(/^\[ '\w+', '\w+' \]\n$/);
	}, 120_000);
});
