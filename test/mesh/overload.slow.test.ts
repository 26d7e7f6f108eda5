// Busy nodes that answer requests recover from a short fault.
import { expect, it } from 'vitest';
import { runBusyNodes } from '../support/overload/busy-nodes.ts';

it.each([
	{ size: 20, busy: 1, turnMs: 100, requests: 100, streams: false, fault: 'short pause' },
	{ size: 40, busy: 1, turnMs: 100, requests: 100, streams: true, fault: 'short pause' },
	{ size: 140, busy: 28, turnMs: 300, requests: 1, streams: true, fault: 'latency' },
] as const)('$busy busy of $size nodes survive $fault, and answer every request', async (plan) => {
	const outcome = await runBusyNodes(plan);
	expect(outcome).toMatchObject({ falselyDead: 0, failedRequests: 0 });
	expect(outcome.calmSeconds).toBeLessThanOrEqual(20);
});
