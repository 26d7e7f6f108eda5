// A process under `runService` at signals: on a terminal and without, as process 1, and which modules it loads.

import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { repository } from '../package/installed.ts';
import { runInTest } from '../support/run-in-test.ts';
import type { Running } from '../support/running.ts';

/** Prints the calls of `drain` instead of waiting for them. With `MEMBERS=2`, it is never ready. */
const PROGRAM = `
	import { createServer } from 'node:net';
	import { createMesh, runService } from 'longbow-mesh';
	const mesh = await createMesh({ bindHost: '127.0.0.1', port: 0 });
	mesh.drain = async ({ minMs }) => console.log('drain', minMs);
	const listen = () => createServer().listen(0, '127.0.0.1', () => process.kill(process.pid, 'SIGINT'));
	const ended = runService(mesh, { members: Number(process.env.MEMBERS ?? 1), ...(process.env.LISTEN && { listen }) });
	if (!process.env.LISTEN || process.env.MEMBERS) process.kill(process.pid, 'SIGTERM');
	await ended;
	console.log(mesh.self.state, process.moduleLoadList.filter((name) => /^NativeModule https?2?$/.test(name)));
`;
/** Stops while a request has no response. */
const HUNG_REQUEST = `
	import { createServer, get } from 'node:http';
	import { createMesh, runService } from 'longbow-mesh';
	const mesh = await createMesh({ bindHost: '127.0.0.1', port: 0, onWarning: ({ message }) => console.log(message) });
	const server = createServer(() => process.kill(process.pid, 'SIGINT'));
	const request = () => get({ host: '127.0.0.1', port: server.address().port }).on('error', () => undefined);
	await runService(mesh, { listen: () => server.listen(0, '127.0.0.1', request) });
`;
const NODE = `"${process.execPath}" --input-type=module --eval "$PROGRAM"`;
const ON_TERMINAL = ['script', '--quiet', '--return', '--command', NODE, '/dev/null'];
const AS_PROCESS_1 = ['unshare', '--pid', '--fork', '--kill-child', 'sh', '-c', `exec ${NODE}`];

const works = (command: string, ...args: string[]): boolean => spawnSync(command, args).status === 0;

function run([command, ...args]: string[], env: NodeJS.ProcessEnv): Running {
	const variables = { PATH: process.env.PATH, NO_COLOR: '1', PROGRAM, ...env };
	return runInTest(command!, args, { cwd: repository, env: variables, stdin: true });
}

async function expectDrain(running: Running, ms: number): Promise<void> {
	expect(await running.closed, running.output).toBe(0);
	expect(running.lines.map((line) => line.trim())).toEqual([`drain ${ms}`, 'left []']);
}

it('a service with a server drains for 5 s, and the library loads no HTTP module', async () => {
	await expectDrain(run(['sh', '-c', NODE], { LISTEN: 'yes' }), 5_000);
});

it('a service without a server does not wait', async () => {
	await expectDrain(run(['sh', '-c', NODE], {}), 0);
});

it.runIf(works('script', '--version'))('a service on a terminal does not wait', async () => {
	await expectDrain(run(ON_TERMINAL, { LISTEN: 'yes' }), 0);
});

it.runIf(works('script', '--version'))('a service on a terminal gives a slow request only closeMs', async () => {
	const running = run(ON_TERMINAL, { PROGRAM: HUNG_REQUEST });
	expect(await running.closed, running.output).toBe(0);
	expect(running.printed).toContain('within 3000 ms (closeMs): 1 request was cut off');
});

it.runIf(works('unshare', '--pid', '--fork', 'true'))('process 1 stops at a signal before it is ready', async () => {
	await expectDrain(run(AS_PROCESS_1, { LISTEN: 'yes', MEMBERS: '2' }), 0);
});
