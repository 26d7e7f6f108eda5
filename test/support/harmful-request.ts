// Sends one request by key that ends or blocks each real process that gets it.

import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished } from 'vitest';
import { urlOfEntryPoint } from '../released/entry-points.ts';
import { errorOf, KEY } from './key-owners.ts';
import { at, start } from './mesh.ts';
import { Running } from './running.ts';
import { until } from './until.ts';

export const HARMS = ['an uncaught exception', 'an exhausted heap', 'a blocked event loop'] as const;

const PROGRAM = fileURLToPath(new URL('harmful-request-program.mjs', import.meta.url));
const OWNERS = ['s0', 's1', 's2', 's3'];
const TIMINGS = { protocolPeriodMs: 200, ackTimeoutMs: 100, suspicionTimeoutMs: 3_000 };

/** The owners run the package in `directory`, and the caller runs the current source. */
export async function checkHarmfulRequest(directory: string, harm: (typeof HARMS)[number]): Promise<void> {
	const caller = await start('caller', { ...TIMINGS, weight: 0 });
	const library = urlOfEntryPoint(directory);
	const owners = OWNERS.map((name) => {
		const argument = JSON.stringify({ library, options: { ...TIMINGS, name, seeds: [at(caller)] } });
		const running = new Running(process.execPath, ['--max-old-space-size=64', PROGRAM, argument], { ipc: true });
		onTestFinished(() => running.end().then(() => undefined));
		return { name, running };
	});
	await Promise.all(owners.map(({ running }) => once(running.child, 'message')));
	await until('the caller knows all owners', () => caller.members.length > OWNERS.length);

	const { code, message } = await errorOf(caller.requestByKey(KEY, 'render', harm, { timeoutMs: 60_000 }));
	const [, ...named] = /^both (\S+) and (\S+) failed to reply to "render"/.exec(message) ?? [];
	const harmed = owners.filter(({ running }) => running.stdout.includes('got the request')).map(({ name }) => name);
	expect([code, named.sort()], message).toEqual(['MESH_NO_ANSWER', harmed]);
	expect(harmed).toHaveLength(2);
}
