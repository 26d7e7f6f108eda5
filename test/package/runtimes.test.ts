// On Bun and Deno, the package joins a cluster with Node.js members and serves the same HTTP routes.

import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createMesh, type Mesh } from '../../src/mesh/index.ts';
import { replayAll } from '../support/journals.ts';
import { runInTest } from '../support/run-in-test.ts';
import { hasPackages } from '../support/test-packages.ts';
import { until } from '../support/until.ts';
import { type InstalledPackage, installPackage, repository } from './installed.ts';

const RUNTIMES = [
	{ name: 'bun', package: '@oven/bun-linux-x64', program: 'bin/bun', args: [] },
	{ name: 'deno', package: '@deno/linux-x64-glibc', program: 'deno', args: ['run', '--allow-all'] },
] as const;

const SERVICE = `
import { once } from 'node:events';
import { createServer } from 'node:http';
import { createMesh } from 'longbow-mesh';
import { createHandler } from 'longbow-mesh/http';

const [name, seed] = process.argv.slice(2);
const server = createServer().listen(0, '127.0.0.1');
await once(server, 'listening');
const tags = { http: '127.0.0.1:' + server.address().port };
const mesh = await createMesh({ name, bindHost: '127.0.0.1', port: 0, seeds: [seed], tags });
server.on('request', createHandler(mesh));
mesh.handle('double', (message) => 2 * message.json());
process.once('SIGTERM', async () => {
	await mesh.leave();
	process.exit();
});
`;

const RECORDER = `
import { createMesh } from 'longbow-mesh';

const journal = { path: process.argv[2], maxBytes: 65536 };
const mesh = await createMesh({ name: 'recorder', bindHost: '127.0.0.1', port: 0, journal });
for (let change = 1; change <= 200; change++) await mesh.setTags({ change: String(change) });
await mesh.leave();
`;

/** The peer follows each reply with a message. Prints how many callers had continued before their message arrived. */
const REPLIES = `
import { createMesh } from 'longbow-mesh';

const options = { bindHost: '127.0.0.1', port: 0 };
const caller = await createMesh({ ...options, name: 'caller' });
const peer = await createMesh({ ...options, name: 'peer', seeds: ['127.0.0.1:' + caller.address.port] });
await Promise.all([caller.ready({ members: 2 }), peer.ready({ members: 2 })]);
peer.handle('get', (message) => void (message.json() > 0 && peer.send('caller', 'after', message.json() - 1)));
const continued = new Set();
const results = [];
const arrived = new Promise((resolve) =>
	caller.subscribe('after', (message) => results.push(continued.has(message.json())) === 99 && resolve()),
);
const call = async (number) => {
	await caller.request('peer', 'get', number, { timeoutMs: 60_000 });
	for (let depth = 0; depth < 20; depth++) await undefined;
	continued.add(number);
};
await Promise.all([arrived, ...Array.from({ length: 100 }, (_, number) => call(number))]);
console.log(String(results.filter(Boolean).length));
process.exit();
`;

describe.runIf(hasPackages('the package on Bun and Deno', ...RUNTIMES.map((each) => each.package)))('a service', () => {
	let installed: InstalledPackage;
	let mesh: Mesh;
	beforeAll(async () => {
		installed = installPackage();
		writeFileSync(join(installed.project, 'service.mjs'), SERVICE);
		mesh = await createMesh({ name: 'node', bindHost: '127.0.0.1', port: 0 });
	});
	afterAll(async () => {
		await mesh?.close();
		installed?.[Symbol.dispose]();
	});

	it.each(RUNTIMES)(
		'on $name lets a caller continue before the next message',
		({ package: directory, program, args }) => {
			writeFileSync(join(installed.project, 'replies.mjs'), REPLIES);
			const command = join(repository, 'test/tools/node_modules', directory, program);
			const options = { cwd: installed.project, encoding: 'utf8', timeout: 60_000 } as const;
			expect(execFileSync(command, [...args, 'replies.mjs'], options)).toBe('99\n');
		},
	);

	it.each(RUNTIMES)('on $name records and rotates a journal', ({ name, package: directory, program, args }) => {
		const runtime = join(repository, 'test/tools/node_modules', directory, program);
		const path = join(installed.project, `${name}.lbj`);
		writeFileSync(join(installed.project, 'recorder.mjs'), RECORDER);
		execFileSync(runtime, [...args, 'recorder.mjs', path], { cwd: installed.project, timeout: 30_000 });
		expect(replayAll(readFileSync(`${path}.old.3`)).player.ended).toBe('continued in the next file');
		expect(replayAll(readFileSync(path)).player.source.self).toMatchObject({ state: 'left', tags: { change: '200' } });
	});

	it.each(RUNTIMES)(
		'on $name joins, answers requests, serves HTTP, leaves, and is declared dead after SIGKILL',
		async ({ name, package: directory, program, args }) => {
			const path = join(repository, 'test/tools/node_modules', directory, program);
			const start = async () => {
				const seed = `127.0.0.1:${mesh.address.port}`;
				const child = runInTest(path, [...args, 'service.mjs', name, seed], { cwd: installed.project });
				await child.until(`${name} is there`, () => stateOf() === 'alive');
				return child;
			};
			const stateOf = () => mesh.status.member(name)?.state;
			const leaving = await start();
			// The service joins shortly before it registers its handler.
			const double = () => mesh.request(name, 'double', 21).catch(() => undefined);
			await until('it answers', async () => (await double())?.json() === 42);
			const { http } = mesh.status.member(name)!.tags;
			for (const page of ['/', '/metrics', '/readyz', '/api/v1/members']) {
				await until(`${page} is served`, async () => (await fetch(`http://${http}${page}`)).ok);
			}
			await leaving.end('SIGTERM');
			await until('it has left', () => stateOf() === 'left');
			(await start()).signal('SIGKILL');
			await until('it is declared dead', () => stateOf() === 'dead');
		},
	);
});
