// Runs the programs in the README and the manual from the packed tarball, and checks their documented behaviour.
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createHashRing } from '../../src/ring/index.ts';
import { freePort } from '../support/ports.ts';
import { runInTest } from '../support/run-in-test.ts';
import type { Running } from '../support/running.ts';
import { until } from '../support/until.ts';
import { type InstalledPackage, installPackage, repository } from './installed.ts';

const readme = readFileSync(join(repository, 'README.md'), 'utf8');
const [app = '', service = ''] = [...readme.matchAll(/^```js\n(.*?)^```$/gms)].map(([, code]) => code as string);

interface Started {
	readonly process: Running;
	readonly port: number;
}

let installed: InstalledPackage;

beforeAll(() => {
	installed = installPackage();
});

afterAll(() => installed?.[Symbol.dispose]());

/** Runs `PORT=<port> node <program>` in a child process. */
function start(program: string, port: number): Started {
	const env = { ...process.env, PORT: String(port) };
	return { process: runInTest(process.execPath, [program], { cwd: installed.project, env }), port };
}

/** The owner of the key among three members that are named as in the README. */
function ownerOf(key: string, firstPort: number): string {
	const ring = createHashRing();
	for (const i of [0, 1, 2]) ring.add(`api-${firstPort + i}`);
	return ring.owner(key) as string;
}

describe('README.md', () => {
	it('names the tarball that npm pack creates', () => {
		expect(readme).toContain(`\`${basename(installed.tarball)}\``);
	});

	it('first program: processes agree on an owner, detect a leave and warn about a name conflict', async () => {
		expect(readme).toContain(`print \`3 here; user:42 belongs to ${ownerOf('user:42', 7946)}\``);
		const [seed, other] = [await freePort(), await freePort()];
		const code = app.replaceAll('7946', `${seed}`).replaceAll('7947', `${other}`);
		writeFileSync(join(installed.project, 'app.mjs'), code);
		writeFileSync(join(installed.project, 'twin.mjs'), code.replace(/\$\{port\}/, String(seed)));
		const all = [start('app.mjs', seed), start('app.mjs', other), start('app.mjs', await freePort())];
		const last = (each: Started): string => each.process.printed.trimEnd().split('\n').at(-1)!;
		const agreeOn = (count: number) => (): boolean =>
			last(all[0]!).startsWith(`${count} here; user:42 belongs to api-`) &&
			all.every((each) => last(each) === last(all[0]!));
		await until('all three agree', agreeOn(3));
		const leaving = all.pop()!;
		expect(await leaving.process.end('SIGINT')).toBe(0);
		// A process prints no further updates once it has left.
		expect(last(leaving)).toMatch(/^3 here; /);
		await until('the other two agree', agreeOn(2));
		start('twin.mjs', await freePort());
		await until('the warning', () =>
			all[0]!.process.printed.includes(`[MESH_NAME_LOST] Warning: another process at 127.0.0.1:`),
		);
	}, 60_000);

	it('HTTP service: all processes give the same response, and no request fails when one stops', async () => {
		expect(readme).toContain(`prints \`/user:42 from ${ownerOf('/user:42', 3000)}\``);
		const ports = [await freePort(), await freePort(), await freePort()];
		// The program gossips on its HTTP port + 1000, which may be in use. Substitute free ports.
		const gossip = [await freePort(), await freePort(), await freePort()];
		const code = service
			.replace('port: port + 1000', `port: ${JSON.stringify(gossip)}[${JSON.stringify(ports)}.indexOf(port)]`)
			.replace('127.0.0.1:4000', `127.0.0.1:${gossip[0]}`)
			.replace('127.0.0.1:4001', `127.0.0.1:${gossip[1]}`);
		writeFileSync(join(installed.project, 'service.mjs'), code);
		const all = ports.map((port) => start('service.mjs', port));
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
		const [exitCode, ...during] = await Promise.all([leaving.process.end('SIGTERM'), ...all.map(answers)]);
		expect(exitCode).toBe(0);
		expect(leaving.process.printed).toBe('');
		expect(during.flat().filter((answer) => !/^\/user:\d+ from api-\d+\n$/.test(answer))).toEqual([]);
		const after = await answers(all[0]!);
		expect(after.filter((answer) => answer.endsWith(`from api-${leaving.port}\n`))).toEqual([]);
	}, 90_000);
});

describe('docs/routing.md', () => {
	it('has a hash ring example that compiles in strict mode and runs', () => {
		const page = readFileSync(join(repository, 'docs/routing.md'), 'utf8');
		const code = /^```ts\n(import .*?)^```$/ms.exec(page)?.[1] as string;
		expect(installed.compile({ 'ring.ts': code })).toBe('');
		expect(installed.run('ring.mjs', code)).toMatch(/^\[ '\w+', '\w+' \]\n$/);
	}, 120_000);
});
