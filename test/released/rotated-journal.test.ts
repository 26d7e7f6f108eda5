// Every file of a journal that a release has rotated replays with the same members, events, times and causes.

import { copyFileSync, existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { WhyDocument } from '../../src/status/index.ts';
import { type CliOptions, cli } from '../support/cli.ts';
import { agree, at, start } from '../support/mesh.ts';
import { until } from '../support/until.ts';
import { createMeshOf } from './entry-points.ts';
import { describeReleases } from './release-build.ts';
import { LATER_RELEASES, RELEASE_0_1_0_B } from './releases.ts';

/** Records at least three files with the release. The member `crashing` fails after the first rotation. */
async function record(release: string, path: string, maxBytes: number): Promise<void> {
	const createMesh = await createMeshOf(release);
	const recorder = await start('recorder', { journal: { path, maxBytes } }, createMesh);
	const peer = await start('peer', { seeds: [at(recorder)] }, createMesh);
	const crashing = await start('crashing', { seeds: [at(recorder)] }, createMesh);
	await agree([recorder, peer, crashing], 'crashing peer recorder');
	let updates = 0;
	const fillUntil = (file: string): Promise<boolean> =>
		until(
			`${file} exists`,
			async () => {
				await peer.setTags({ filler: String(updates++).padEnd(400, '.') });
				return existsSync(file);
			},
			45_000,
			10,
		);
	await fillUntil(`${path}.old`);
	// Later rotations can delete every file from before the failure.
	copyFileSync(`${path}.old`, `${path}.copy`);
	await crashing.close();
	await agree([recorder, peer], 'peer recorder');
	await fillUntil(`${path}.old.2`);
	await peer.leave();
	await recorder.leave();
}

/** The result of a replay, without the texts, which may be reworded. */
async function replay(file: string, options: CliOptions = {}) {
	const args = ['replay', file, '--utc'];
	const [json, text] = await Promise.all([cli([...args, '--json', '--why', 'crashing'], options), cli(args, options)]);
	expect([json.code, text.code], json.err).toEqual([0, 0]);
	const { self, at, members, shares, why } = JSON.parse(json.out);
	const { state, since, likely, timeline }: WhyDocument = why;
	return {
		self,
		at,
		members,
		shares,
		// The time, member and type of each event.
		events:
			text.out.match(/^\d\d:\d\d:\d\d\.\d+ +(?:\S )?(?:this node|\S+) +\S+/gm)?.map((line) => line.split(/ +/)) ?? [],
		why: { state, since, cause: likely?.code, timeline: timeline.map(({ at, kind, by }) => ({ at, kind, by })) },
	};
}

await describeReleases(({ binary, commit, directory }) => {
	it('replays each file of a rotated journal as the release does', async () => {
		const journals = mkdtempSync(join(tmpdir(), 'longbow-released-journal-'));
		onTestFinished(() => rmSync(journals, { recursive: true, force: true }));
		// Format 3 needs far fewer bytes for the same events.
		await record(directory, join(journals, 'node.lbj'), commit === RELEASE_0_1_0_B.commit ? 400_000 : 65_536);
		const states: string[] = [];
		for (const file of readdirSync(journals)) {
			const expected = await replay(join(journals, file), { binary });
			// The last file can begin after the last event.
			if (file !== 'node.lbj') expect(expected.events, file).not.toEqual([]);
			expect(await replay(join(journals, file)), file).toMatchObject(expected);
			states.push(expected.why.state);
		}
		expect(states).toEqual(expect.arrayContaining(['alive', 'dead']));
	});
}, LATER_RELEASES);
