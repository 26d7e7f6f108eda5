// Idle connections between members, on real sockets.

import { expect, it } from 'vitest';
import { agree, at, start } from '../support/mesh.ts';
import { until } from '../support/until.ts';

it.each([
	['close', 'dead', 1],
	['leave', 'left', 0],
] as const)('after %s, a member is %s, with %d lost connections', async (method, state, lost) => {
	const a = await start('a');
	const b = await start('b', { seeds: [at(a)] });
	await agree([a, b], 'a b');
	await until('a has connected', () => a.status.counters.streamsOpened > a.status.counters.pushPulls);
	const { probes } = a.status.counters;
	await until('the connection has been idle', () => a.status.counters.probes > probes + 3);
	await b[method]();
	await until(`b is ${state}`, () => a.member('b')?.state === state);
	expect(a.status.counters.connectionsLost).toBe(lost);
});
