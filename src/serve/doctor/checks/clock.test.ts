// The advice of the check `clock` after a step of the wall clock, and for long turns on one socket.

import { expect, it } from 'vitest';
import { testSource } from '../../../../test/support/status-source.ts';
import type { OneSocketReason } from '../../../net/index.ts';
import { asVariable } from '../../../status/index.ts';
import type { DoctorContext } from '../context.ts';
import { checkReport } from '../report.ts';
import { checkClock } from './clock.ts';

it.each([60_000, -60_000])('says when to restart after a step of %i ms, as the guarantees do', async (wallJumpMs) => {
	const context = {
		source: testSource(),
		wallJumpMs,
		pause: async () => undefined,
		loopDelay: () => ({ p99Ms: 1, maxMs: 1 }),
		throttling: async () => undefined,
	};
	expect(await checkClock(context as unknown as DoctorContext)).toMatchObject({
		result: 'warn',
		why: expect.stringContaining('failures can take longer to notice'),
		try: [expect.stringMatching(/clock was wrong .* or the host has been suspended since, restart the node/)],
	});
});

async function reportOf(oneSocketReason: OneSocketReason, p99Ms: number) {
	const context = {
		source: testSource(),
		wallJumpMs: 0,
		oneSocketReason,
		pause: async () => undefined,
		loopDelay: () => ({ p99Ms, maxMs: p99Ms }),
		throttling: async () => undefined,
	};
	return checkReport('clock', await checkClock(context as unknown as DoctorContext), asVariable);
}

it.each([
	['option', 'udpSockets is 1', 'LONGBOW_GOSSIP_UDP_SOCKETS=16'],
	['system', 'only Linux', 'run this node on Linux'],
	['runtime', 'Bun and Deno', 'run this node on Node.js'],
	['nodes', 'only 4 nodes of a process', 'at most 4 nodes'],
	['bind', 'could not bind more', 'restart this node'],
] as const)('says why a node with long turns has one socket, and what to do: %s', async (reason, cause, remedy) => {
	expect(await reportOf(reason, 400)).toMatchObject({
		why: expect.stringContaining(cause),
		try: [expect.stringContaining('CPU limit'), expect.stringContaining(remedy)],
	});
});

it('does not mention the one socket of a node with short turns', async () => {
	expect(JSON.stringify(await reportOf('runtime', 1))).not.toContain('socket');
});
