// What a real process does with the input that has arrived in its sockets while it was stopped.

import { once } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { repository } from '../package/installed.ts';
import { urlOfEntryPoint } from '../released/entry-points.ts';
import { at, start } from '../support/mesh.ts';
import { runInTest } from '../support/run-in-test.ts';
import type { Running } from '../support/running.ts';
import { until } from '../support/until.ts';

const PROGRAM = fileURLToPath(new URL('../support/stalled-member-program.mjs', import.meta.url));
/** The stopped process must not be declared dead. */
const TIMINGS = { protocolPeriodMs: 200, ackTimeoutMs: 100, suspicionTimeoutMs: 60_000 };

async function startCluster(carrier: string): Promise<{ sender: Mesh; witness: Mesh; stalled: Running }> {
	const witness = await start('witness', TIMINGS);
	const options = { ...TIMINGS, seeds: [at(witness)] };
	const [sender] = await Promise.all([start('sender', options), start('helper', options)]);
	const argument = JSON.stringify({ library: urlOfEntryPoint(repository), options: { ...options, name: 'stalled' } });
	const stalled = runInTest(process.execPath, [PROGRAM, argument], { ipc: true });
	await once(stalled.child, 'message');
	await Promise.all([sender, witness].map((mesh) => mesh.ready({ members: 4 })));
	await until('the watches are open', () => witness.status.counters.probes >= 12);
	await sender.send('stalled', 'warm-up', carrier === 'a link' ? 'x'.repeat(50_000) : '');
	return { sender, witness, stalled };
}

async function stop(stalled: Running, observer: Mesh): Promise<void> {
	stalled.signal('SIGSTOP');
	await until('the stopped process is suspect', () => observer.member('stalled')?.state === 'suspect');
}

describe.each(['packets', 'a link'])('in %s', (carrier) => {
	it('the last message and reply of a process precede its death', async () => {
		const { sender, witness, stalled } = await startCluster(carrier);
		let reply: ((text: string) => void) | undefined;
		sender.handle('ask', () => new Promise((resolve) => (reply = resolve)));
		await sender.request('stalled', 'ask back');
		await until('the request has arrived', () => reply);

		await stop(stalled, witness);
		void sender.send('stalled', 'line', 'message');
		reply!('reply');
		await until('both are queued', () => sender.status.sizes.queuedMessages === 2);
		await sender.close();
		await until('the sender is dead', () => witness.member('sender')?.state === 'dead');
		stalled.signal('SIGCONT');
		await stalled.until('it has seen the death', () => stalled.lines.length >= 3);
		expect(stalled.lines).toEqual(['message', 'reply', 'sender is dead']);
	});

	it('a request that was withdrawn during a stall does not start', async () => {
		const { sender, witness, stalled } = await startCluster(carrier);
		await stop(stalled, witness);
		await expect(sender.request('stalled', 'line', 'withdrawn', { timeoutMs: 2_000 })).rejects.toThrow();
		const valid = sender.request('stalled', 'line', 'valid');
		// The channels send at the end of the turn.
		await nextTurn();
		stalled.signal('SIGCONT');
		await valid;
		await stalled.until('it has printed', () => stalled.lines.includes('valid'));
		expect(stalled.lines).toEqual(['valid']);
	});
});
