// The package works with Plug'n'Play, the default of Yarn, which leaves its files in a zip archive.

import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { hasPackages } from '../support/test-packages.ts';
import { installPackage, repository } from './installed.ts';

const YARN = join(repository, 'test/tools/node_modules/@yarnpkg/cli-dist/bin/yarn.js');

/** Prints the status of the page, and of each file that it references. */
const SERVICE = `import { createMesh } from 'longbow-mesh';
import { createHandler } from 'longbow-mesh/http';
const mesh = await createMesh({ bindHost: '127.0.0.1', port: 0 });
const handler = createHandler(mesh);
const get = (path) => handler.fetch(new Request(new URL(path, 'http://localhost/mesh/'), { headers: { accept: 'text/html' } }));
const page = await get('');
console.log(page.status, 'page');
for (const [, path] of (await page.text()).matchAll(/(?:src|href)="([^"]+)"/g)) console.log((await get(path)).status, path);
await mesh.close();`;

it.runIf(hasPackages("Plug'n'Play", '@yarnpkg/cli-dist'))(
	'a service that Yarn has installed serves the dashboard',
	() => {
		const installed = installPackage();
		onTestFinished(() => installed[Symbol.dispose]());
		const cwd = join(installed.project, '../yarn');
		mkdirSync(cwd);
		writeFileSync(join(cwd, 'package.json'), '{}');
		writeFileSync(join(cwd, 'yarn.lock'), '');
		writeFileSync(join(cwd, 'service.mjs'), SERVICE);
		const env = { PATH: process.env.PATH, HOME: cwd, YARN_ENABLE_NETWORK: '0', YARN_ENABLE_TELEMETRY: '0' };
		const yarn = (...args: readonly string[]): string =>
			execFileSync(process.execPath, [YARN, ...args], { cwd, env, encoding: 'utf8', timeout: 100_000 });

		yarn('add', `longbow-mesh@file:${installed.tarball}`);
		expect(existsSync(join(cwd, 'node_modules'))).toBe(false);
		const responses = yarn('node', 'service.mjs').trim().split('\n');
		expect(responses.filter((line) => !line.startsWith('200 '))).toEqual([]);
		expect(responses).toContainEqual(expect.stringMatching(/assets\/.*\.js$/));
	},
);
