// Runs the first program and the HTTP service, today's or those of a release, and checks their documented behaviour.

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { freePort } from '../support/ports.ts';
import { runInTest } from '../support/run-in-test.ts';
import type { Running } from '../support/running.ts';
import { until } from '../support/until.ts';

/** It has no type annotations, so it also runs as JavaScript. */
const HTTP_SERVICE = 'examples/recipes/sharded-http.ts';

interface Started {
	readonly process: Running;
	readonly port: number;
}

/** The first whole program in the README of a source tree, and the HTTP service, which 0.16.0 has in its manual. */
export function readmePrograms(tree: string): [app: string, service: string] {
	const read = (path: string): string => readFileSync(join(tree, path), 'utf8');
	const programIn = (text: string): string => /^```[jt]s\n(import .*?)^```$/ms.exec(text)![1]!;
	const app = programIn(read('README.md'));
	if (existsSync(join(tree, HTTP_SERVICE))) return [app, read(HTTP_SERVICE)];
	return [app, programIn(read('docs/guide/routing.md').split('## A sharded HTTP service\n')[1]!)];
}

const IS_WINDOWS = process.platform === 'win32';
/** On Windows only a console can deliver a signal, and `kill` ends a process at once. This raises it from a message. */
const RAISE_SIGNAL = "data:text/javascript,process.once('message',(name)=>process.emit(name));process.channel.unref()";

/** Runs `node <program> <port>` in a child process. The programs of releases read the variable `PORT` instead. */
function start(project: string, program: string, port: number): Started {
	const env = { ...process.env, PORT: String(port) };
	const args = [...(IS_WINDOWS ? ['--import', RAISE_SIGNAL] : []), program, String(port)];
	return { process: runInTest(process.execPath, args, { cwd: project, env, ipc: IS_WINDOWS }), port };
}

/** Resolves to the exit code. */
function stop({ process }: Started, signal: NodeJS.Signals): Promise<number | null> {
	if (IS_WINDOWS) process.child.send(signal);
	else process.signal(signal);
	return process.exited;
}

/** Processes agree on an owner, detect a leave and warn about a name conflict. */
export async function checkFirstProgram(project: string, app: string): Promise<void> {
	const [seed, other] = [await freePort(), await freePort()];
	const code = app.replaceAll('7946', `${seed}`).replaceAll('7947', `${other}`);
	writeFileSync(join(project, 'app.mjs'), code);
	writeFileSync(join(project, 'twin.mjs'), code.replace(/\$\{port\}/, String(seed)));
	const all = [start(project, 'app.mjs', seed), start(project, 'app.mjs', other)];
	const last = (each: Started): string => each.process.printed.trimEnd().split('\n').at(-1)!;
	const agreeOn = (count: number) => (): boolean =>
		last(all[0]!).startsWith(`${count} here; user:42 belongs to api-`) &&
		all.every((each) => last(each) === last(all[0]!));
	// The program prints its first line before it handles signals, so the process that leaves must have printed two.
	await until('the seeds agree', agreeOn(2));
	all.push(start(project, 'app.mjs', await freePort()));
	await until('all three agree', agreeOn(3));
	const leaving = all.splice(1, 1)[0]!;
	expect(await stop(leaving, 'SIGINT')).toBe(0);
	// A process prints no further updates once it has left.
	expect(last(leaving)).toMatch(/^3 here; /);
	await until('the other two agree', agreeOn(2));
	start(project, 'twin.mjs', await freePort());
	await until('the warning', () =>
		all[0]!.process.printed.includes(`[MESH_NAME_LOST] Warning: another process at 127.0.0.1:`),
	);
}

/** All processes give the same response, and no request fails when one stops. */
export async function checkHttpService(project: string, service: string): Promise<void> {
	const ports = [await freePort(), await freePort(), await freePort()];
	// The program gossips on its HTTP port + 1000, which may be in use. Substitute free ports.
	const gossip = [await freePort(), await freePort(), await freePort()];
	const code = service
		.replace('port: port + 1000', `port: ${JSON.stringify(gossip)}[${JSON.stringify(ports)}.indexOf(port)]`)
		.replace('127.0.0.1:4000', `127.0.0.1:${gossip[0]}`)
		.replace('127.0.0.1:4001', `127.0.0.1:${gossip[1]}`);
	writeFileSync(join(project, 'service.mjs'), code);
	const all = ports.map((port) => start(project, 'service.mjs', port));
	const get = async ({ port }: Started, path: string): Promise<string> => {
		const headers = { accept: 'text/html, */*' }; // the dashboard is served to clients that accept HTML
		const reply = await fetch(`http://127.0.0.1:${port}${path}`, { headers }).catch(() => undefined);
		return reply?.ok ? reply.text() : `HTTP ${reply?.status}`;
	};
	const members = async (each: Started): Promise<string | undefined> =>
		/^gossip_active_members\S* (\d+)$/m.exec(await get(each, '/mesh/metrics'))?.[1];
	await expect.poll(() => Promise.all(all.map(members)), { timeout: 30_000 }).toEqual(['3', '3', '3']);
	for (const each of all) {
		await expect.poll(() => get(each, '/mesh/readyz'), { timeout: 30_000 }).toContain('"ready":true');
		expect(await get(each, '/mesh/healthz')).toMatch(/^ok/);
		expect(await get(each, '/mesh/')).toMatch(/^<!doctype html>/i);
	}
	const keys = Array.from({ length: 30 }, (_, i) => `/user:${i}`);
	const answers = (each: Started): Promise<string[]> => Promise.all(keys.map((key) => get(each, key)));
	const before = await answers(all[0]!);
	const names = ports.map((port) => `api-${port}`);
	expect(new Set(before.map((answer) => answer.trimEnd().split(' from ')[1]))).toEqual(new Set(names));
	expect(await answers(all[1]!)).toEqual(before);

	const leaving = all.pop()!;
	const [exitCode, ...during] = await Promise.all([stop(leaving, 'SIGTERM'), ...all.map(answers)]);
	expect(exitCode).toBe(0);
	expect(leaving.process.printed).toBe('');
	expect(during.flat().filter((answer) => !/^\/user:\d+ from api-\d+\n$/.test(answer))).toEqual([]);
	const after = await answers(all[0]!);
	expect(after.filter((answer) => answer.endsWith(`from api-${leaving.port}\n`))).toEqual([]);
}
