// The package from a git URL: npm installs its tools and builds it.

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { repository } from '../package/installed.ts';

it('soak: installing from a git URL builds a working package', () => {
	const folder = mkdtempSync(join(tmpdir(), 'longbow-git-'));
	try {
		writeFileSync(join(folder, 'package.json'), '{ "private": true, "type": "module" }');
		const npm = (...args: string[]): string => execFileSync('npm', args, { cwd: folder, encoding: 'utf8' });
		npm('install', '--prefer-offline', '--no-audit', '--no-fund', `git+file://${repository}`);
		const code = "import { createHashRing } from 'longbow-mesh/ring'; console.log(createHashRing().size)";
		const printed = execFileSync(process.execPath, ['--input-type=module', '-e', code], { cwd: folder });
		expect(printed.toString()).toBe('0\n');
		const lock = JSON.parse(readFileSync(join(folder, 'package-lock.json'), 'utf8'));
		expect(Object.keys(lock.packages)).toEqual(['', 'node_modules/longbow-mesh']);
	} finally {
		rmSync(folder, { recursive: true, force: true });
	}
}, 600_000);
