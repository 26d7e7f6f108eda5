// The journal of a simulated node replays to what the node showed, and any truncated or altered copy is handled.

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { CliError } from '../../agent/cli/errors.ts';
import { ViewJournal } from '../../agent/sim/view-journal.ts';
import { DEFAULT_JOURNAL_BYTES, readJournal, startsLikeJournal } from '../../src/journal/index.ts';
import { hostStatus } from '../../src/sim/index.ts';
import { eventPage, memberObjects, type NodeStatus, type StatusSource, whyDocument } from '../../src/status/index.ts';
import { Keyring } from '../../src/wire/index.ts';
import { playerOf, replayAll } from '../support/journals.ts';
import { MachineWorld } from '../support/world.ts';

const KEY = Buffer.from('a key that is easy to search for');
const LABEL = 'a-label-that-is-easy-to-find';
const PAYLOAD = Buffer.from('secret payload: _serf_install-key PrimaryKey.');

/** Everything that views read, with round trips at the precision of a journal. */
function shown(source: StatusSource): unknown {
	const { members, health, digest, sizes, views, counters, ring } = source;
	const details = members.map(({ name, incarnation, protocol, own }) => {
		const [path, rttMs, probes] = [source.path(name), source.rttMs(name), source.history.probesOf(name)?.marks];
		return { incarnation, protocol, own, path, rttMs, probes, why: whyDocument(source, name) };
	});
	const node = { health, digest, sizes, views, counters, ring: ring.fingerprint, rejected: source.refusedSources(5) };
	const rounded = (_: string, value: unknown) => (typeof value === 'number' ? Math.round(value * 100) / 100 : value);
	return JSON.parse(JSON.stringify({ ...node, members: memberObjects(source), details }, rounded));
}

/** Records n0 through messages, packet loss, a crash, a stall, a partition, invalid packets, a restart and its leave. */
function record(seed: number, streams = true, maxBytes?: number) {
	const wire = { label: LABEL, keyring: new Keyring([KEY]) };
	const world = new MachineWorld({ seed, streams, wire, pushPullIntervalMs: 2_000, reconnectIntervalMs: 500 });
	const journal = new ViewJournal('n0', maxBytes);
	/** By the number of the last event of a step. */
	const states = new Map<number, unknown>();
	let status: NodeStatus;
	world.sim.observe({
		started(host) {
			if (host.name === 'n0') status = hostStatus(world.sim, host);
		},
		event: ({ name }, event) => name === 'n0' && status.note(event),
		stepped() {
			const { source } = status;
			const wallMs = (at: number) => Math.round(source.wallMs(at));
			if (!states.has(source.events.last)) states.set(source.events.last, shown({ ...source, wallMs }));
		},
	});
	world.sim.observe(journal.observe(world.sim));
	const host = world.add('n0');
	const others = Array.from({ length: 4 }, (_, i) => world.add(`n${i + 1}`, { extensions: i !== 2 }));
	for (const other of others) world.discover(other, [host]);
	world.run(3_000);
	world.setTags(host, { role: 'é', zone: 'eu-1a' });
	for (const sender of [host, others[0]!]) world.input(sender, { type: 'broadcast', body: PAYLOAD });
	world.loss = 0.1;
	world.run(2_000);
	world.kill(others[3]!);
	world.stall(host, 700);
	world.run(4_000);
	world.passes = (from, to, packet) => !(packet && from === 'n0' && to === 'n1');
	world.input(host, { type: 'packet', from: others[0]!.address, bytes: Uint8Array.of(244, 1, 120, 244, 5) });
	world.input(host, { type: 'packet', from: others[0]!.address, bytes: PAYLOAD });
	world.run(6_000);
	world.add('n4', { address: others[3]!.address });
	world.run(3_000);
	world.leave(host);
	world.run(4_000);
	return { host, states, file: Buffer.from(journal.finish()) };
}

const { file, host } = record(1);
const lines = file.toString().trimEnd().split('\n');
const fileOf = (all: readonly string[]) => Buffer.from(`${all.join('\n')}\n`);

describe('a journal', () => {
	it('replays the same events, and after each of them the same members, counters and explanations', async () => {
		await fc.assert(
			fc.property(fc.integer(), fc.boolean(), (seed, streams) => {
				const recorded = record(seed, streams);
				expect(replayAll(recorded.file).events).toEqual(recorded.host.events);
				const player = playerOf(recorded.file);
				for (let events = player.step(); events; events = player.step()) {
					if (events.length > 0) expect(shown(player.source)).toEqual(recorded.states.get(events.at(-1)!.seq));
				}
			}),
			{ numRuns: 6 },
		);
	});

	it('contains no payload, key or label', () => {
		expect(host.machine.counters.traffic.user.packetsReceived).toBeGreaterThan(0);
		for (const secret of [PAYLOAD, KEY, Buffer.from(LABEL)].map((bytes) => bytes.subarray(0, 12))) {
			for (const encoding of ['utf8', 'hex', 'base64'] as const)
				expect(file.includes(secret.toString(encoding))).toBe(false);
		}
		expect(file.includes('eu-1a')).toBe(true);
	});

	it('truncated at any byte, is still recognised and opens with all complete records', async () => {
		const check = (length: number): void => {
			const part = file.subarray(0, length);
			expect(startsLikeJournal(part)).toBe(true);
			// A record that lacks only its line feed is complete.
			const complete = file
				.toString('utf8', 0, length + 1)
				.split('\n')
				.slice(0, -1);
			if (complete.length === 0) {
				expect(() => readJournal(part)).toThrow('the journal ends before its header is complete');
				return;
			}
			const { player, events } = replayAll(part);
			const expected = complete.filter((line) => line.startsWith('{"type":"event"')).length;
			expect([player.progress.inputs, events.length, player.ended]).toEqual([complete.length, expected, undefined]);
		};
		for (let length = 0; length < 2_500; length++) check(length);
		check(file.indexOf('é') + 1);
		await fc.assert(fc.property(fc.nat(file.length - 2), check));
	});

	it('with one byte changed, either opens or is rejected with a message', async () => {
		await fc.assert(
			fc.property(fc.nat(file.length - 1), fc.integer({ min: 1, max: 127 }), (at, bits) => {
				const changed = Buffer.from(file);
				changed[at]! ^= bits;
				try {
					const { player } = replayAll(changed);
					if (player.hasStarted) shown(player.source);
					eventPage(player.source, 0);
				} catch (error) {
					expect(error).toBeInstanceOf(CliError);
				}
			}),
		);
	});

	it('opens with unknown records, events, fields and counters of a later version', () => {
		const later = lines.flatMap((line) => [
			JSON.stringify({ ...JSON.parse(line), later: [1] }),
			'{"type":"later"}',
			'{"type":"event","at":1,"event":{"type":"constructor"}}',
			'{"type":"status","at":1,"counters":{"later":{"a":1},"__proto__":{"polluted":1},"rtt":{"classes":{"length":1}}}}',
		]);
		const { player, events } = replayAll(fileOf(later));
		expect(events).toEqual(host.events);
		expect(shown(player.source)).toEqual(shown(replayAll(file).player.source));
		expect({}).not.toHaveProperty('polluted');
	});

	it('has the same records in chunks of any size', () => {
		const { records } = readJournal(file);
		const expected = [...records];
		for (const size of [27, 1_000]) {
			const chunks = Array.from({ length: Math.ceil(file.length / size) }, (_, i) =>
				file.subarray(i * size, (i + 1) * size),
			);
			expect([...readJournal(chunks).records]).toEqual(expected);
		}
	});

	it('opens with blank lines and CRLF, also after a truncated record, and names the true line of a damage', () => {
		const edited = (content: readonly string[]): Buffer => Buffer.from(`${content.join('\r\n \r\n')}\r\n\n`);
		expect(replayAll(edited(lines)).events).toEqual(host.events);
		expect(replayAll(edited([...lines.slice(0, 4), '{"type":"ev'])).player.progress.inputs).toBe(4);
		expect(() => replayAll(edited(lines.with(4, '{"type":"ev')))).toThrow('line 9');
	});

	it('shows an unknown reason by its code', () => {
		const { player } = replayAll(Buffer.from(file.toString().replaceAll('"code":"heard"', '"code":"later"')));
		expect(eventPage(player.source, 0).events.map(({ reason }) => reason)).toContain('later');
	});

	it.each([
		['another file', ['#!/bin/sh'], 'NOT_A_JOURNAL', 'not a longbow-mesh journal'],
		['other JSON Lines', ['{"journal":"mine"}'], 'NOT_A_JOURNAL', 'not a longbow-mesh journal'],
		['a later format', ['{"journal":"longbow-mesh","format":4}'], 'OTHER_VERSION', 'has format 4'],
		['an incomplete header', ['{"journal":"longbow-mesh","format":3}'], 'DAMAGED', 'line 1'],
		['a line that is not JSON', lines.with(4, '{"type":'), 'DAMAGED', 'line 5'],
		[
			'an invalid field',
			lines.with(4, '{"type":"member","at":1,"member":{}}'),
			'DAMAGED',
			'line 5: its field "member"',
		],
	])('rejects %s', (_, content, code, message) => {
		const expected = expect.objectContaining({ code, message: expect.stringContaining(message) });
		expect(() => [...readJournal(fileOf(content)).records]).toThrow(expected);
	});

	it('of the simulator ends at its size limit', () => {
		const limited = record(1, true, 10_000).file;
		const { player, events } = replayAll(limited);
		expect(limited.length).toBeLessThan(12_000);
		expect(player.ended).toBe('full: it has reached its maximum size of 10,000 bytes');
		expect(events).toEqual(host.events.slice(0, events.length));
	});

	it.each([3, 50])('of the default size holds at least 18 hours with %i members and some packet loss', (count) => {
		const world = new MachineWorld();
		world.sim.network.weather = { ...world.sim.network.weather, jitterMs: 2, loss: 0.01 };
		const names = Array.from({ length: count }, (_, i) => `checkout-service-7d9f8b6c5d-${10_000 + i}`);
		const journal = new ViewJournal(names[0]!);
		world.sim.observe(journal.observe(world.sim));
		world.sim.addAcquainted(names);
		world.run(120_000);
		const bytes = journal.finish();
		const headerBytes = bytes.indexOf(0x0a);
		// The worst moment is just after a rotation, with three full files.
		const hours = (3 * (DEFAULT_JOURNAL_BYTES / 4 - headerBytes)) / ((bytes.length - headerBytes) * 30);
		expect(hours).toBeGreaterThan(18);
	});
});
