// The package under the flags that make Node.js strict: `--throw-deprecation` and `--permission`.

import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startAgentProcess } from '../support/agent-process.ts';
import { cli } from '../support/cli.ts';
import { until } from '../support/until.ts';
import { type InstalledPackage, installPackage } from './installed.ts';

const MEET = `
async function meet({ createMesh }) {
	const a = await createMesh({ name: 'a', port: 0, bindHost: '127.0.0.1' });
	const seeds = [a.address.host + ':' + a.address.port];
	const b = await createMesh({ name: 'b', port: 0, bindHost: '127.0.0.1', seeds });
	await b.ready();
	console.log(b.members.map(({ name }) => name).sort().join());
	await b.leave();
	await a.leave();
}
`;

describe('the package', () => {
	let installed: InstalledPackage;
	beforeAll(() => {
		installed = installPackage();
	});
	afterAll(() => installed?.[Symbol.dispose]());

	/** Runs a script with `--throw-deprecation`, so that using a deprecated Node.js API fails the test. */
	const run = (file: string, code: string, flags: readonly string[] = []): string => {
		writeFileSync(join(installed.project, file), code);
		const args = ['--throw-deprecation', ...flags, file];
		return execFileSync(process.execPath, args, { cwd: installed.project, encoding: 'utf8', timeout: 30_000 });
	};

	it('two nodes form a cluster, with both import and require', () => {
		expect(run('meet.mjs', `import * as entryPoint from 'longbow-mesh';${MEET}await meet(entryPoint);`)).toBe('a,b\n');
		expect(run('meet.cjs', `${MEET}meet(require('longbow-mesh'));`)).toBe('a,b\n');
	});

	it('names the missing --allow-net flag under the permission model', () => {
		const code = `import { createMesh } from 'longbow-mesh'; await createMesh().catch((error) => console.log(error.message));`;
		const flags = ['--permission', '--allow-fs-read=*'];
		expect(run('denied.mjs', code, flags)).toMatch(
			/^UDP \S+ cannot be bound: with --permission, Node.js needs --allow-net too\n$/,
		);
	});

	it('writes its state and journal under the permission model, which disables fsync', () => {
		const data = join(installed.project, 'data');
		mkdirSync(data);
		const flags = ['--permission', '--allow-net', `--allow-fs-read=${installed.project}`, `--allow-fs-write=${data}`];
		const code = `import { createMesh } from 'longbow-mesh';
			const files = { stateDir: 'data', journal: { path: 'data/node.lbj' } };
			const onWarning = ({ message }) => console.log(message);
			for (const label of ['first', 'second'])
				await (await createMesh({ ...files, label, port: 0, bindHost: '127.0.0.1', onWarning })).leave();`;
		expect(run('permitted.mjs', code, flags)).toBe('');
		expect(readdirSync(data).sort()).toEqual(['node.lbj', 'node.lbj.old', 'state.json']);
		expect(JSON.parse(readFileSync(join(data, 'state.json'), 'utf8'))).toMatchObject({ label: 'second' });
	});

	it('an agent joins, serves HTTP and leaves gracefully', async () => {
		const first = await startAgentProcess('oldest');
		try {
			const env = { NODE_OPTIONS: '--throw-deprecation' };
			const second = await startAgentProcess('newest', { join: [first.gossip], env });
			const sees = async (state: string): Promise<string> => {
				const { out } = await cli(['members', '--addr', first.status, '--state', state, '--output', 'name']);
				return out.trim();
			};
			await until('both are alive', async () => (await sees('alive')) === 'newest\noldest');
			const { out } = await cli(['info', '--addr', second.status]);
			expect(out).toContain('newest');
			const statusOf = async (path: string): Promise<number> => (await fetch(`http://${second.metrics}${path}`)).status;
			// An agent is a member before it is ready.
			await until('it is ready', async () => (await statusOf('/readyz')) === 200);
			for (const path of ['/', '/metrics']) expect(await statusOf(path)).toBe(200);
			second.child.kill('SIGTERM');
			await until('the first agent has received the leave', async () => (await sees('left')) === 'newest');
			await second.end();
			expect(second.child.exitCode).toBe(0);
		} finally {
			await first.end();
		}
	});
});
