// Builds the chat service with its own compiler and dependencies, as a user does.

import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../package/installed.ts';

export const SERVICE: string = join(repository, 'examples/chat');

/** @throws {Error} on CI, if its dependencies are not installed. */
export function hasService(): boolean {
	if (existsSync(join(SERVICE, 'node_modules'))) return true;
	const cure = 'the chat service needs its dependencies: npm ci --prefix examples/chat';
	if (process.env.CI === 'true') throw new Error(cure);
	console.warn(`NOT CHECKED: ${cure}`);
	return false;
}

/** Returns the path of its program. Run `npm run build` first. */
export function buildService(): string {
	execFileSync('npm', ['run', '--silent', 'build'], { cwd: SERVICE, stdio: 'inherit' });
	return join(SERVICE, 'dist/main.js');
}
