// Commands name a few of many members and count the rest; their JSON lists all.

import { afterEach, expect, it } from 'vitest';
import { captured } from '../../test/support/captured-terminal.ts';
import { COMMANDS, closeAll, serveFlight } from '../../test/support/flight-server.ts';
import { testMember, testSource } from '../../test/support/status-source.ts';
import type { Invocation } from './command.ts';
import { event } from './event.ts';
import { everyMember } from './keys-all.ts';

afterEach(closeAll);

const names = (count: number): string[] =>
	Array.from({ length: count }, (_, i) => `m${String(i + 1).padStart(3, '0')}`);

/** Runs a command against an agent whose members have no status address, so that each of them fails. */
async function output(count: number, command: (invocation: Invocation) => Promise<number>, json = false) {
	const keys = { member: 'self', key: 'b7f0', keys: [{ key: 'b7f0', bits: 256, primary: false, heardMsAgo: null }] };
	const published = { told: count, of: 2 * count, received: names(count), unconfirmed: names(count) };
	const members = ['self', ...names(count)].map((name) =>
		testMember(name, { address: { host: '127.0.0.1', port: 1 } }),
	);
	const commands = { ...COMMANDS, keys: () => keys, publishWithin: async () => published };
	const { address } = await serveFlight({ source: testSource(members), commands });
	const { terminal, out, err } = captured();
	await command({ name: '', args: ['deploy'], options: { addr: address }, terminal, json, env: {} });
	return out() + err();
}

const RUNS: [string, (invocation: Invocation) => Promise<number>][] = [
	['keys list --all', (invocation) => everyMember('list', undefined, 0, invocation)],
	['keys install --all', (invocation) => everyMember('install', 'key', 0, invocation)],
];

it.each(RUNS)('%s names 15 of 999 failing members, and all in JSON', async (_, command) => {
	const text = await output(999, command);
	expect(text).toMatch(/m015[\s\S]*984 more/);
	expect(text).not.toContain('m016');
	expect(await output(999, command, true)).toContain('"m999"');
});

it.each(RUNS)('%s names all of 16 failing members', async (_, command) => {
	expect(await output(16, command)).toContain('m016');
});

// To get the other names as JSON, a user would have to send the event again.
it('event names all members', async () => {
	expect(await output(999, (invocation) => event.run(invocation))).toMatch(/not confirmed by: m001.*m999/);
});

it.each(['use', 'remove'] as const)(
	'keys %s --all names 15 of 999 members that prevent it, and all in JSON',
	async (op) => {
		const command = (invocation: Invocation) => everyMember(op, 'b7f0', 0, invocation);
		await expect(output(999, command)).rejects.toThrow(/m015 \(no status address\) and 984 more$/);
		await expect(output(999, command, true)).rejects.toThrow('m999');
	},
);
