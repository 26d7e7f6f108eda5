// How long a busy service accepts waiting connections in a shutdown, on a clock that only its turns advance.

import { EventEmitter } from 'node:events';
import { expect, it } from 'vitest';
import type { Mesh } from '../api/mesh.ts';
import type { Scope } from '../runtime/scope.ts';
import { Service } from './service.ts';

const TURN_MS = 250;
const WARNING = expect.stringMatching(/^MESH_CLOSE_TIMEOUT .*connections were still waiting to be accepted/);

/** Stops a service whose drain ends with `waiting` connections in the backlog. */
async function shutDown(drainMs: number, waiting: number) {
	const seen = { closedAt: 0, reset: waiting, warnings: [] as string[] };
	let now = 0;
	const server = Object.assign(new EventEmitter(), {
		listening: true,
		close(done?: () => void): void {
			seen.closedAt = now;
			done?.();
		},
	});
	function afterIo(next: () => void): void {
		now += TURN_MS;
		if (seen.reset > 0) {
			seen.reset--;
			server.emit('connection', { destroyed: true });
		}
		next();
	}
	const runtime = { clock: { now: () => now }, afterIo, timer: () => ({ set: () => undefined }) };
	const warn = (code: string, message: string) => seen.warnings.push(`${code} ${message}`);
	const nothing = (): void => undefined;
	const mesh = { ready: nothing, drain: () => (now += drainMs), leave: nothing, close: nothing };
	function listen() {
		queueMicrotask(service.stop);
		return server;
	}
	const settings = { listen, drainMs, closeMs: 3_000, members: 1, waitsForRequests: true };
	const service = new Service(
		mesh as unknown as Mesh,
		{ runtime, warn, after: () => nothing } as unknown as Scope,
		settings,
	);
	await service.run();
	return seen;
}

it('accepts waiting connections for longer than closeMs, and closes after the first turn without one', async () => {
	expect(await shutDown(5_000, 40)).toEqual({ closedAt: 5_000 + 41 * TURN_MS, reset: 0, warnings: [] });
});

it('gives up on waiting connections 20 s after the signal, and warns', async () => {
	expect(await shutDown(5_000, 100)).toEqual({ closedAt: 20_000, reset: 40, warnings: [WARNING] });
});

it('accepts waiting connections for closeMs after a long drain', async () => {
	expect(await shutDown(25_000, 100)).toEqual({ closedAt: 28_000, reset: 88, warnings: [WARNING] });
});
