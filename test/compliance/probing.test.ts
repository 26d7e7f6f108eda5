// Probe timing on real sockets, with the default options.
import { expect, it } from 'vitest';
import { agree, at, start } from '../support/mesh.ts';
import { until } from '../support/until.ts';

const DEFAULT_TIMING = { protocolPeriodMs: 200, ackTimeoutMs: 100, suspicionTimeoutMs: 5_000, streams: false };

it('every node keeps probing on real sockets, at most once in a protocol period of 200 ms', async () => {
	const first = await start('a', DEFAULT_TIMING);
	const seeds = [at(first)];
	const meshes = [
		first,
		...(await Promise.all(['b', 'c', 'd'].map((name) => start(name, { ...DEFAULT_TIMING, seeds })))),
	];
	await agree(meshes, 'a b c d');
	const probesOf = (): number[] => meshes.map((mesh) => mesh.status.counters.probes);
	const before = probesOf();
	const begun = performance.now();
	await until('fifteen probes of each node', () => probesOf().every((probes, i) => probes - before[i]! >= 15));
	const periods = (performance.now() - begun) / DEFAULT_TIMING.protocolPeriodMs;
	// A loaded machine may skip a period, but a node never probes twice in one.
	for (const [i, probes] of probesOf().entries())
		expect(probes - before[i]!).toBeLessThanOrEqual(Math.ceil(periods) + 1);
});
