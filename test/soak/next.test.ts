// Installs Next.js, and runs its recipe: edits during development, a build, and SIGTERM in standalone mode.

import { expect, it } from 'vitest';
import {
	type App,
	createApp,
	expectGracefulStop,
	expectReloads,
	installLibrary,
	untilAnswer,
} from '../support/framework-app.ts';
import { runInTest } from '../support/run-in-test.ts';
import type { Running } from '../support/running.ts';
import { blockOf } from '../support/samples.ts';
import { until } from '../support/until.ts';

const NEXT = 'node_modules/next/dist/bin/next';
const TIMEOUT_MS = 900_000;
/** Compiling is slow on a busy machine. */
const COMPILE_MS = 180_000;

async function createNextApp(): Promise<App> {
	const app = await createApp('examples/recipes/next', 'test/soak/next');
	const install = runInTest('npm', ['ci', '--ignore-scripts', '--no-audit', '--prefer-offline'], {
		cwd: app.directory,
	});
	expect(await install.closed, install.output).toBe(0);
	installLibrary(app);
	return app;
}

function node({ directory, env }: App, args: string[]): Running {
	return runInTest(process.execPath, args, { cwd: directory, env: { ...env, NEXT_TELEMETRY_DISABLED: '1' } });
}

it(
	'soak: after each edit under next dev the new code answers, once, on the same node',
	async () => {
		const app = await createNextApp();
		const server = node(app, [NEXT, 'dev', '--hostname', '127.0.0.1']);
		try {
			await expectReloads(app, server, 'handlers.js', '/greeting', COMPILE_MS);
		} finally {
			// SIGKILL would leave its child process running.
			await server.end('SIGINT');
		}
		await until('the node has ended', () => app.seed.members.length === 1);
	},
	TIMEOUT_MS,
);

it(
	'soak: next build starts no node, and the standalone server leaves at SIGTERM',
	async () => {
		const app = await createNextApp();
		const build = node(app, [NEXT, 'build']);
		expect(await build.closed, build.output).toBe(0);
		expect(app.events).toEqual([]);

		// No shell remains, so that signals reach the server.
		const command = `exec env ${blockOf('docs/services/frameworks.md', '.next/standalone')}`;
		const env = { ...app.env, NEXT_TELEMETRY_DISABLED: '1', HOSTNAME: '127.0.0.1' };
		const server = runInTest('sh', ['-c', command], { cwd: app.directory, env });
		await untilAnswer(server, `${app.url}/greeting`, 'Hello, world');
		await untilAnswer(server, app.url, '2 members');
		await expectGracefulStop(app, server, '/greeting');
	},
	TIMEOUT_MS,
);
