// Stored journals of every format replay as they did in the version that wrote them. Never regenerate these files.
//
// Each was recorded by node `a` in an encrypted cluster of three, in which `c` crashes: formats 1 and 2 by commit
// 5dd105c, format 2 in Serf mode. `<name>.json` has that version's output of `replay --json --why c` at each end point.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { journalPlayable } from '../../../agent/playback/journal-playable.ts';
import { loadJournal } from '../../../agent/playback/journal-player.ts';
import { type EndPoint, playJournal } from '../../../agent/playback/play-journal.ts';

const END_POINTS: Readonly<Record<string, EndPoint | undefined>> = {
	'700ms': { elapsedMs: 700 },
	'suspect:c': { member: 'c', state: 'suspect' },
	end: undefined,
};
/** Wording may improve. */
const PROSE = ['text', 'title', 'next'];

const read = (name: string): Buffer => readFileSync(join(import.meta.dirname, name));
const play = async (file: Uint8Array, until?: EndPoint) =>
	playJournal(await loadJournal([file]), { until, onLine() {} });

describe.each(['format-1', 'format-2', 'format-3'])('%s', (name) => {
	const file = read(`${name}.lbj`);
	const expected = JSON.parse(String(read(`${name}.json`)), (key, value) => (PROSE.includes(key) ? undefined : value));

	it.each(Object.keys(END_POINTS))('has the same members, times and causes at %s', async (point) => {
		const playback = await play(file, END_POINTS[point]);
		expect({ schema: 1, ...playback, why: playback.why('c') }).toMatchObject(expected[point]);
	});

	it('plays in the dashboard', async () => {
		const playable = journalPlayable(await loadJournal([file]));
		expect(playable.marks).toContainEqual(expect.objectContaining({ member: 'c', to: 'dead' }));
		const pass = playable.begin('a');
		while (!pass.ended) pass.advance(Number.POSITIVE_INFINITY);
		expect(pass.source('a')?.member('c')?.state).toBe('dead');
		expect(pass.source('a')?.history.probesOf('b')?.ended).toBeGreaterThan(1);
	});

	it('opens when truncated, and is rejected when damaged', async () => {
		expect(await play(file.subarray(0, -10))).toMatchObject({ self: 'a', cut: true, ended: null });
		const damaged = Buffer.from(file).fill(0, file.length - 10, file.length - 5);
		await expect(play(damaged)).rejects.toThrow(/^the journal is damaged at (byte|line) \d+/);
	});
});
