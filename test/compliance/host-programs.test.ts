// The built library in programs that replace globals.

import { expect, it } from 'vitest';
import { repository } from '../package/installed.ts';
import { runInTest } from '../support/run-in-test.ts';

async function expectOutput(code: string, expected: string): Promise<void> {
	const program = runInTest(process.execPath, ['--input-type=module', '--eval', code], { cwd: repository });
	await program.closed;
	expect(program.stdout.trim(), program.stderr).toBe(expected);
}

it('the doctor of an embedded node answers under the fake timers of node:test', () =>
	expectOutput(
		`import { mock } from 'node:test';
		import { createMesh } from 'longbow-mesh';
		import { createHandler } from 'longbow-mesh/http';
		const mesh = await createMesh({ name: 'a', bindHost: '127.0.0.1', port: 0 });
		const handler = createHandler(mesh);
		mock.timers.enable({ apis: ['setTimeout'] });
		const headers = { 'sec-fetch-site': 'none' };
		const response = await handler.fetch(new Request('http://localhost/api/v1/actions/MeshDoctor', { headers }));
		const { checks } = await response.json();
		console.log(checks.some(({ id }) => id === 'clock'));
		await mesh.close();`,
		'true',
	));

it.each(['before', 'after'])('messages work if a Promise without subclasses becomes the global %s the import', (when) =>
	expectOutput(
		`class Library extends Promise {
			constructor(executor) {
				if (new.target !== Library) throw new TypeError('this library does not support subclasses');
				super(executor);
			}
		}
		if (${when === 'before'}) globalThis.Promise = Library;
		const { createMesh } = await import('longbow-mesh');
		globalThis.Promise = Library;
		const options = { bindHost: '127.0.0.1', port: 0 };
		const a = await createMesh({ ...options, name: 'a' });
		const b = await createMesh({ ...options, name: 'b', seeds: ['127.0.0.1:' + a.address.port] });
		await a.ready({ members: 2 });
		const event = new Promise((resolve) => b.subscribe('evict', resolve));
		b.handle('load', () => Promise.resolve('reply'));
		await a.publish('evict', 'event');
		const reply = await a.request('b', 'load');
		console.log((await event).text(), reply.text());
		for (const mesh of [a, b]) await mesh.close();`,
		'event reply',
	),
);
