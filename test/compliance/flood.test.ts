// A flood of invalid packets on real sockets causes no false deaths.
import { expect, it } from 'vitest';
import { flood } from '../support/flooder.ts';
import { agree, at, log, start, states } from '../support/mesh.ts';

/** The default timing, with a suspicion timeout of five seconds. */
const TIMING = { protocolPeriodMs: 200, ackTimeoutMs: 100, suspicionTimeoutMs: 5_000 };
const PER_SECOND = 4_000;
const SECONDS = 6;

it.each([
	['unencrypted', {}],
	['encrypted', { keys: [new Uint8Array(16).fill(4)] }],
])('attack: a flood of invalid packets causes no deaths (%s)', { timeout: 90_000 }, async (_how, options) => {
	const first = await start('a', { ...TIMING, ...options });
	const seeds = [at(first)];
	const others = ['b', 'c', 'd'].map((name) => start(name, { ...TIMING, ...options, seeds }));
	const meshes = [first, ...(await Promise.all(others))];
	await agree(meshes, 'a b c d');
	const events = meshes.map(log);
	const ports = meshes.map(({ address }) => address.port);
	// The flood lasts longer than the suspicion timeout.
	const sent = await flood({ from: '127.0.0.2', ports, perSecond: PER_SECOND, seconds: SECONDS });
	expect(sent).toBeGreaterThan(1_000);
	const steps = events.flatMap((each) => ['a', 'b', 'c', 'd'].flatMap((name) => states(each, name)));
	expect(steps.filter((step) => step.endsWith('>dead'))).toEqual([]);
	for (const { status } of meshes) {
		const [worst] = status.refusedSources(1);
		expect(worst?.host).toBe('127.0.0.2');
		expect(worst?.refused).toBeGreaterThan(100);
		expect(status.counters.rejected.muted).toBeGreaterThan(0);
	}
	// All packets are counted, but `rejected` events are limited to 100 per second.
	const reported = events.map((each) => each.filter(({ type }) => type === 'rejected').length);
	expect(Math.max(...reported)).toBeLessThan(sent / 4);
	await agree(meshes, 'a b c d');
});
