// The recipe for Express of docs/services/rate-limits.md, run as its comment says.

import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { freePort } from '../support/ports.ts';
import { buildRecipe } from '../support/recipes.ts';
import { runInTest } from '../support/run-in-test.ts';
import type { Running } from '../support/running.ts';
import { hasPackages } from '../support/test-packages.ts';

const present = hasPackages('the rate limit of the manual', 'express', 'express-rate-limit');

it.runIf(present)('two processes share one limit, and keep it when both restart in turn', async () => {
	const ports = [await freePort(), await freePort()];
	const gossip = [await freePort(), await freePort()];
	const program = await buildRecipe('examples/recipes/rate-limit.ts');
	// The ports of the recipe may be in use.
	const code = readFileSync(program, 'utf8')
		.replace(/:400([01])/g, (_, at) => `:${gossip[at]}`)
		.replace('port + 1e3', `port === ${ports[0]} ? ${gossip[0]} : ${gossip[1]}`);
	writeFileSync(program, code);
	const start = async (port: number): Promise<Running> => {
		const running = runInTest(process.execPath, [program, String(port)]);
		await running.until('it listens', () => running.printed.includes('/login'), 60_000);
		return running;
	};
	const statusOf = async (port: number): Promise<number> =>
		(await fetch(`http://127.0.0.1:${port}/login`, { headers: { connection: 'close' } })).status;

	const processes = [await start(ports[0]!), await start(ports[1]!)];
	const statuses: number[] = [];
	for (let i = 0; i < 7; i++) statuses.push(await statusOf(ports[i % 2]!));
	// The second process may take the key over just now, before the copy of the last hit has arrived.
	expect(statuses).toEqual([200, 200, 200, 200, 200, expect.toBeOneOf([200, 429]), 429]);
	for (const [at, port] of ports.entries()) {
		expect((await fetch(`http://127.0.0.1:${port}/readyz`, { headers: { connection: 'close' } })).status).toBe(200);
		expect(await processes[at]!.end('SIGINT')).toBe(0);
		await start(port);
	}
	expect(await Promise.all(ports.map(statusOf))).toEqual([429, 429]);
});
