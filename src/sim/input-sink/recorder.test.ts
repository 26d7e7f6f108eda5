// The deprecated option `HostOptions.journal` still receives the inputs of a host.

import { expect, it } from 'vitest';
import { MachineWorld } from '../../../test/support/world.ts';
import type { InputJournalEntry, InputJournalHeader, InputJournalSink } from './sink.ts';

function run(broadcast: string, isRecorded = true) {
	const got = {
		headers: [] as InputJournalHeader[],
		entries: [] as InputJournalEntry[],
		reasons: [] as string[],
		steps: 0,
	};
	const journal: InputJournalSink = {
		open: (header) => got.headers.push(header),
		add: (entry) => got.entries.push(entry),
		end: (reason) => got.reasons.push(reason),
	};
	const world = new MachineWorld();
	world.sim.observe({ stepped: ({ name }) => name === 'n0' && got.steps++ });
	const host = world.add('n0', isRecorded ? { journal } : {});
	const other = world.add('n1', { extensions: false });
	world.discover(other, [host]);
	world.run(30_000);
	world.input(other, { type: 'broadcast', body: Buffer.from(broadcast) });
	world.run(3_000);
	const packets = got.entries.flatMap((each) =>
		each.type === 'packet' && each.opened.type === 'clear' ? [each.opened.bytes] : [],
	);
	return { ...got, hasBroadcast: Buffer.concat(packets).includes(broadcast), hash: world.sim.hash.text };
}

it('passes every input, decoded stream messages and checkpoints to the sink, without changing the run', () => {
	const { headers, entries, steps, hasBroadcast, hash } = run('hello');
	expect(headers).toMatchObject([{ config: { name: 'n0' }, compat: 'none' }]);
	expect(entries.filter(({ type }) => type !== 'checkpoint')).toHaveLength(steps);
	expect(entries).toContainEqual({ type: 'checkpoint', inputs: 256, hash: expect.stringMatching(/^[\da-f]{16}$/) });
	expect(entries.some((entry) => entry.type === 'other' && entry.json.includes('"pushPull"'))).toBe(true);
	expect(hasBroadcast).toBe(true);
	expect(hash).toBe(run('hello', false).hash);
});

it.each(['_serf_install-key', 'PrimaryKey'])('ends the recording before a message that contains %s', (text) => {
	const { reasons, hasBroadcast } = run(text);
	expect(reasons[0]).toContain('gossip key');
	expect(hasBroadcast).toBe(false);
});
