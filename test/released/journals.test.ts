// The journals of earlier versions replay as they did in the version that wrote them.

import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { journalPlayable } from '../../agent/playback/journal-playable.ts';
import { loadJournal } from '../../agent/playback/journal-player.ts';
import type { WhyDocument } from '../../src/status/index.ts';
import { cli } from '../support/cli.ts';
import { lostFields } from './lost-fields.ts';
import { storedJson, storedPath, storedText } from './stored-files.ts';

/** Resolves to the output for the stored file `<name>.lbj`. */
async function replay(name: string, ...flags: string[]): Promise<string> {
	const { code, out, err } = await cli(['replay', storedPath(`${name}.lbj`), ...flags]);
	expect(code, err).toBe(0);
	return out;
}

/** The result of a replay, without the texts, which may be reworded. */
function factsOf(json: string, text: string) {
	const { self, at, members, shares, why } = JSON.parse(json);
	const { state, since, likely, timeline }: WhyDocument = why;
	return {
		self,
		at,
		members,
		shares,
		// The time, member and type of each event.
		events: text.match(/^\d\d:\d\d:\d\d\.\d+ +(?:\S )?(?:this node|\S+) +\S+/gm)?.map((line) => line.split(/ +/)) ?? [],
		why: { state, since, cause: likely?.code, timeline: timeline.map(({ at, kind, by }) => ({ at, kind, by })) },
	};
}

it('an agent journal of the first version has the same member list, and its JSON loses no field', async () => {
	const promised = storedJson('a5ab40d/agent.json');
	const read = JSON.parse(await replay('a5ab40d/agent', '--json', '--why', 'peer'));
	expect(lostFields(promised, [read])).toEqual([]);
	expect(read.members).toMatchObject(promised.members);
	expect(read.members).toHaveLength(2);
});

it.each([
	['5dd105c/rotated-1', 'alive'],
	['5dd105c/rotated-2', 'dead'],
	['5dd105c/rotated-3', 'dead'],
	['5463beee/rotated-1', 'alive'],
	['5463beee/rotated-2', 'dead'],
	['5463beee/rotated-3', 'dead'],
	['a09a04b4/rotated-3', 'dead'],
])('%s has the same members, events, times and causes, and n4 is %s', async (name, state) => {
	const expected = factsOf(storedText(`${name}.json`), storedText(`${name}.txt`));
	expect(expected.events).not.toEqual([]);
	expect(expected.why.state).toBe(state);
	const [json, text] = await Promise.all([replay(name, '--utc', '--json', '--why', 'n4'), replay(name, '--utc')]);
	expect(factsOf(json, text)).toMatchObject(expected);
});

it.each(['a5ab40d', '5dd105c', '5463beee'])(
	'a journal of %s from a Serf cluster has the same member list',
	async (commit) => {
		const { members } = storedJson(`${commit}/serf.json`);
		expect(members).toHaveLength(5);
		expect(JSON.parse(await replay(`${commit}/serf`, '--json')).members).toMatchObject(members);
	},
);

it('a journal that ends with a degraded member shows that mark', async () => {
	expect(await replay('e4f7164c/degraded')).toMatch(/^n3 .* degraded /m);
});

describe('a journal that lists silent members as alive', () => {
	/** Texts may be reworded. */
	const withoutTexts = (json: string): unknown =>
		JSON.parse(json, (key, value) => (key === 'text' ? undefined : value));

	it.each([
		['silent.json', []],
		['silent-why.json', ['--why', 'n6']],
	])('keeps the JSON in %s', async (file, flags) => {
		const expected = storedText(`ccbd3b3d/${file}`);
		expect(expected).toMatch(/silent/i);
		expect(withoutTexts(await replay('ccbd3b3d/silent', '--json', ...flags))).toEqual(withoutTexts(expected));
	});

	it('shows them as suspect in the dashboard', async () => {
		const pass = journalPlayable(await loadJournal([readFileSync(storedPath('ccbd3b3d/silent.lbj'))])).begin('n1');
		while (!pass.ended) pass.advance(Number.POSITIVE_INFINITY);
		expect(pass.source('n1')?.member('n6')).toMatchObject({ state: 'suspect', silent: true });
	});
});
