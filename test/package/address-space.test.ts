// Commands and entry points under `ulimit -v` of 4 GB.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { startAgentProcess } from '../support/agent-process.ts';
import { BINARY } from '../support/cli.ts';
import { Running } from '../support/running.ts';
import { entryPoints, repository } from './installed.ts';

const directory = mkdtempSync(join(tmpdir(), 'longbow-address-space-'));
afterAll(() => rmSync(directory, { recursive: true }));
const limitedNode = join(directory, 'node');
writeFileSync(limitedNode, `#!/bin/sh\nulimit -v 4000000 && exec '${process.execPath}' "$@"\n`, { mode: 0o755 });

/** Expects exit code 0, and returns the standard output. */
async function run(...args: readonly string[]): Promise<string> {
	const running = new Running(limitedNode, args, { cwd: repository, env: { PATH: process.env.PATH } });
	expect(await running.closed, running.output).toBe(0);
	return running.stdout;
}

function runModule(code: string): Promise<string> {
	return run('--input-type=module', '--eval', code);
}

describe.runIf(process.platform === 'linux')('with a limited address space', { timeout: 60_000 }, () => {
	it('an agent serves HTTP and gRPC, and commands query it', async () => {
		const agent = await startAgentProcess('limited', { node: limitedNode });
		onTestFinished(() => agent.end());
		for (const path of ['/', '/metrics', '/healthz'])
			expect((await fetch(`http://${agent.metrics}${path}`)).status).toBe(200);
		for (const addr of [agent.status, `http://${agent.metrics}`])
			expect(await run(BINARY, 'members', '--addr', addr, '--output', 'name')).toBe('limited\n');
		await agent.end('SIGTERM');
		expect(agent.child.exitCode).toBe(0);
	});

	it('`sim` and `replay` run', async () => {
		expect(await run(BINARY, 'sim', '--nodes', '2', '--for', '1s', '--seed', '1')).toContain('2 nodes');
		expect(await run(BINARY, 'replay', 'test/golden/journals/format-2.lbj')).toContain('alive');
	});

	it('the entry points load', async () => {
		const imports = entryPoints.map((name) => `import '${name}';`);
		expect(await runModule(`${imports.join('')} console.log('loaded');`)).toBe('loaded\n');
	});

	it('`longbow-mesh/http` answers requests', async () => {
		const code = `
			import { createMesh } from 'longbow-mesh';
			import { createHandler } from 'longbow-mesh/http';
			const mesh = await createMesh({ name: 'a', port: 0, bindHost: '127.0.0.1' });
			console.log((await createHandler(mesh).fetch(new Request('http://localhost/healthz'))).status);
			await mesh.close();`;
		expect(await runModule(code)).toBe('200\n');
	});
});
