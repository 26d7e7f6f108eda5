// A simulated node writes real files: rotation, the size limit, and failures of the disk.

import { mkdtemp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { recordHost, replayAll } from '../../test/support/journals.ts';
import { until } from '../../test/support/until.ts';
import { MachineWorld } from '../../test/support/world.ts';
import { memberObjects, whyDocument } from '../status/index.ts';
import { createFileJournal, type FileJournalOptions } from './file-journal.ts';
import { readJournal } from './reader.ts';
import * as rotation from './rotation.ts';

let directory: string;
let path: string;

beforeEach(async () => {
	directory = await mkdtemp(join(tmpdir(), 'longbow-journal-'));
	path = join(directory, 'a.lbj');
});

afterEach(async () => {
	vi.restoreAllMocks();
	await rm(directory, { recursive: true, force: true });
});

async function start(options: Omit<FileJournalOptions, 'path'>, members = 4) {
	const reasons: string[] = [];
	const journal = await createFileJournal(
		{ path, onStopped: (reason) => reasons.push(reason), ...options },
		process.emitWarning,
	);
	const world = new MachineWorld();
	recordHost(world.sim, 'n0', journal);
	const hosts = Array.from({ length: members }, (_, i) => world.add(`n${i}`));
	const host = hosts[0]!;
	for (const other of hosts.slice(1)) world.discover(other, [host]);
	world.run(3_000);
	return { journal, world, host, hosts, reasons };
}

/** Oldest first. */
async function files(): Promise<Buffer[]> {
	const names = (await readdir(directory)).toSorted().toReversed();
	return Promise.all(names.map((name) => readFile(join(directory, name))));
}

it('keeps rotating through a 60 s outage with heavy message traffic, within its size and without a gap', async () => {
	const maxBytes = 32_768;
	const { journal, world, host, hosts, reasons } = await start({ maxBytes });
	world.stall(hosts[3]!, 100_000);
	for (let id = 0; id < 3_000; id++) {
		world.input(hosts[id % 2]!, { type: 'broadcast', body: new Uint8Array(900) });
		world.run(20);
	}
	await Promise.all([journal.close(), journal.close()]);
	expect(host.machine.counters.traffic.user.packetsReceived).toBeGreaterThan(500);
	expect(reasons).toEqual([]);
	const all = await files();
	expect(all).toHaveLength(4);
	expect(Buffer.concat(all).length).toBeLessThanOrEqual(maxBytes);
	const times = all.flatMap((file) => [...readJournal(file).records].map(({ at }) => at));
	expect(times[0]).toBeGreaterThan(3_000);
	expect(times.at(-1)).toBe(63_000);
	expect(Math.max(...times.slice(1).map((at, i) => at - times[i]!))).toBeLessThan(2_000);
	const { player } = replayAll(all.at(-1)!);
	expect(player.source.counters.traffic).toEqual(host.machine.counters.traffic);
	expect(player.ended).toBe('closed: the node has stopped');
});

it('writes files that replay independently, and together contain every event once', async () => {
	const { journal, world, host, hosts } = await start({ maxBytes: 65_536 });
	world.kill(hosts[3]!);
	world.run(45_000);
	await journal.close();
	const replayed = (await files()).map(replayAll);
	expect(replayed.flatMap(({ events }) => events)).toEqual(host.events);
	const [first, second] = replayed.map(({ player }) => player);
	expect(first!.ended).toBe('continued in the next file');
	const why = whyDocument(first!.source, 'n3')!;
	expect(why.likely.code).toBe('process');
	expect(whyDocument(second!.source, 'n3')).toMatchObject({ since: why.since, likely: { code: 'unknown' } });
	expect(memberObjects(second!.source)).toHaveLength(4);
	expect(second!.source.ring.shares().map(({ member }) => member)).toEqual(['n0', 'n1', 'n2']);
});

it('writes records while the node is idle, and tracks wall clock changes', async () => {
	const journal = await createFileJournal({ path }, process.emitWarning);
	let [now, offset] = [0, 1_000_000];
	journal.start(new MachineWorld().add('n0').machine, { now: () => now, wallMs: (at) => at + offset });
	journal.step(now, []);
	[now, offset] = [1_000, 5_000_000];
	await until('the record is written', async () => (await readFile(path)).includes('"at":1000'));
	await journal.close();
	expect(replayAll(await readFile(path)).player.source.wallMs(now)).toBe(5_001_000);
});

it('warns once while rotation fails, retries, and loses no record', async () => {
	const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
	const { journal, world, host, reasons } = await start({ maxBytes: 65_536 });
	await rename(directory, `${directory}.away`);
	world.run(45_000);
	world.setTags(host, { during: 'the failure' });
	await until('it warns', () => warn.mock.calls.length > 0);
	await rename(`${directory}.away`, directory);
	await until('it rotates', async () => (await readdir(directory)).length > 1);
	await journal.close();
	expect(warn.mock.calls).toMatchObject([[expect.stringContaining(path), { code: 'JOURNAL_WRITE_FAILED' }]]);
	expect(reasons).toEqual([]);
	expect((await files()).flatMap((file) => replayAll(file).events)).toEqual(host.events);
});

it.each(['ENOSPC', 'EDQUOT'])('starts despite %s, warns once, and loses no record if room is made', async (code) => {
	const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
	// A full disk would need a mount, and therefore root.
	const rotate = vi.spyOn(rotation, 'rotate').mockRejectedValue(Object.assign(new Error(code), { code }));
	const { journal, host, reasons } = await start({});
	await until('it warns', () => warn.mock.calls.length > 0);
	rotate.mockRestore();
	await until('it creates the file', async () => (await readdir(directory)).length > 0);
	await journal.close();
	expect(warn.mock.calls).toMatchObject([[expect.any(String), { code: 'JOURNAL_WRITE_FAILED', detail: code }]]);
	expect(reasons).toEqual([]);
	expect(replayAll(await readFile(path)).events).toEqual(host.events);
});

it('stops, and leaves the file alone, if another file takes its path', async () => {
	const { journal, world, reasons } = await start({ maxBytes: 65_536 });
	await rm(path);
	await writeFile(path, 'precious');
	world.run(45_000);
	await until('it stops', () => reasons.length > 0);
	await journal.close();
	expect(reasons).toEqual([expect.stringContaining('is not a longbow-mesh journal')]);
	expect((await files()).map(String)).toEqual(['precious']);
});

it('stops and reports the required size once if the member list does not fit', async () => {
	const { journal, reasons } = await start({ maxBytes: 16_384 }, 20);
	await journal.close();
	expect(reasons).toEqual([expect.stringMatching(/^full: .* needs at least [\d,]+ bytes, .* 16,384$/)]);
	expect(replayAll(await readFile(path)).player.ended).toBe(reasons[0]);
});

it('turns an exception of onStopped into a warning', async () => {
	const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
	const onStopped = (): never => {
		throw new Error('from the application');
	};
	await (await start({ maxBytes: 1, onStopped })).journal.close();
	expect(warn.mock.calls).toMatchObject([
		[expect.any(String), { detail: expect.stringContaining('from the application') }],
	]);
});

it('stops instead of buffering without limit when the disk cannot keep up', async () => {
	const { journal, reasons } = await start({ maxBytes: 1e9 });
	const event = { type: 'refuted', seq: 1, at: 3_000, incarnation: 1, by: 'x'.repeat(1e6) } as const;
	for (let i = 0; i < 30; i++) journal.step(3_000, [{ type: 'event', event }]);
	await journal.close();
	expect(reasons).toEqual(['stopped: the disk cannot keep up']);
	expect((await readFile(path)).length).toBeLessThan(18e6);
});

it('rejects with the error of the file system if the file cannot be created', async () => {
	await expect(createFileJournal({ path: join(directory, 'no', 'such') }, process.emitWarning)).rejects.toThrow(
		/ENOENT/,
	);
});
