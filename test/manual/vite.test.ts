// Runs the recipe for Vite with the real program: edits during development, a build, and the built server.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { repository } from '../package/installed.ts';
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

const VITE = join(repository, 'node_modules/vite/bin/vite.js');

/** Gives each HTTP request a store, as a tracer does. */
const REQUEST_CONTEXT = `
	import { AsyncLocalStorage } from 'node:async_hooks';
	import { subscribe } from 'node:diagnostics_channel';
	globalThis.requests = new AsyncLocalStorage();
	subscribe('http.server.request.start', () => requests.enterWith('a request'));
`;

async function createViteApp(): Promise<App> {
	const app = await createApp('examples/recipes/vite');
	writeFileSync(join(app.directory, 'package.json'), '{ "type": "module" }');
	installLibrary(app);
	return app;
}

function node({ directory, env }: App, ...args: string[]): Running {
	return runInTest(process.execPath, args, { cwd: directory, env });
}

function developmentServer({ env }: App): string[] {
	return [VITE, '--host', '127.0.0.1', '--port', env.PORT, '--strictPort'];
}

it('after each edit the new code answers, once, on the same node', async () => {
	const app = await createViteApp();
	const server = node(app, ...developmentServer(app));
	await expectReloads(app, server, 'handlers.ts', '/world');
});

it('handlers do not run in the async context of the request that starts the node', async () => {
	const app = await createViteApp();
	writeFileSync(join(app.directory, 'request-context.js'), REQUEST_CONTEXT);
	const handlers = join(app.directory, 'handlers.ts');
	writeFileSync(handlers, readFileSync(handlers, 'utf8').replace('{GREETING}', "{requests.getStore() ?? 'no store'}"));
	const server = node(app, '--import=./request-context.js', ...developmentServer(app));
	await untilAnswer(server, `${app.url}/world`, ', world');
	expect((await app.seed.request(app.seed.route('key')[0], 'greet', 'seed')).text()).toBe('no store, seed');
});

it('neither a build nor an import starts a node, and the built server leaves at SIGTERM', async () => {
	const app = await createViteApp();
	// Frameworks import the built modules to analyse them.
	for (const args of [[VITE, 'build'], ['dist/app.js']]) {
		const step = node(app, ...args);
		expect(await step.closed, step.output).toBe(0);
	}
	expect(app.events).toEqual([]);

	const server = node(app, 'dist/main.js');
	await untilAnswer(server, `${app.url}/world`, 'Hello, world');
	await expectGracefulStop(app, server, '/world');
});
