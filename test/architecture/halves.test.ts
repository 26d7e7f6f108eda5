// `npm test` is the same on every machine: its layers import nothing that opens a socket, starts a process or waits in real time.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { LAYERS } from '../layers.mjs';
import { repository } from './tree.ts';

/** Modules of Node, and those of test/support that wait for real things. `isIP` is the one function of node:net that opens nothing. */
const REAL =
	/^import (?!\{ isIP \}).*'(node:(net|dgram|http2?|https|dns(\/promises)?|child_process|worker_threads)|.*\/support\/(until|cli|mesh|agent-process|http-server|flight-server|name-server)\.ts)'/m;

const inRealTime = LAYERS.filter(({ realTime }) => realTime).map(({ folder }) => `${folder}/`);

function testsIn(folder: string): string[] {
	return readdirSync(join(repository, folder), { recursive: true, encoding: 'utf8' })
		.map((path) => `${folder}/${path.replaceAll('\\', '/')}`)
		.filter((path) => path.endsWith('.test.ts') && !inRealTime.some((other) => path.startsWith(other)));
}

it.each(LAYERS.filter(({ realTime }) => !realTime))('$name is in simulated time', ({ folder }) => {
	const tests = testsIn(folder);
	expect(tests.length).toBeGreaterThan(0);
	expect(tests.filter((path) => REAL.test(readFileSync(join(repository, path), 'utf8')))).toEqual([]);
});

it('a test that opens sockets is noticed', () => {
	const path = join(repository, 'src/net/node-transport.test.ts');
	expect(readFileSync(path, 'utf8')).toMatch(REAL);
});
