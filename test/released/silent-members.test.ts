// A journal of 0.6.0 lists silent members as alive. Its JSON stays the same, and the dashboard shows them as suspect.

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { journalPlayable } from '../../agent/playback/journal-playable.ts';
import { loadJournal } from '../../agent/playback/journal-player.ts';
import { cli } from '../support/cli.ts';
import { agree, at, start } from '../support/mesh.ts';
import { runInTest } from '../support/run-in-test.ts';
import { until } from '../support/until.ts';
import { createMeshOf } from './entry-points.ts';
import { describeStoredFiles } from './release-build.ts';
import { RELEASE_0_6_0 } from './releases.ts';

/** Without TCP, a closed node looks like a failed host. */
const OPTIONS = { streams: false, onWarning: () => undefined };
const PEERS = [...'abcdefg'];

/** Records a node until its peers are silent. Returns the name of one that it has not accused. */
async function record(directory: string, path: string): Promise<string> {
	const recorder = await start('recorder', { ...OPTIONS, journal: { path } }, await createMeshOf(directory));
	const peers = await Promise.all(PEERS.map((name) => start(name, { ...OPTIONS, seeds: [at(recorder)] })));
	await agree([recorder, ...peers], `${PEERS.join(' ')} recorder`);
	const { probeAnswers } = recorder.status.counters;
	const enough = probeAnswers.direct + 10;
	await until('it has probed enough for a roll call', () => probeAnswers.direct >= enough);
	await Promise.all(peers.map((peer) => peer.close()));
	const marked = await until('the marks', () =>
		recorder.members.find(({ silent, state }) => silent && state === 'alive'),
	);
	await recorder.close();
	return marked.name;
}

await describeStoredFiles(
	({ directory }) => {
		it('replays a journal that ends with silent members', async () => {
			const journals = mkdtempSync(join(tmpdir(), 'longbow-released-journal-'));
			onTestFinished(() => rmSync(journals, { recursive: true, force: true }));
			const path = join(journals, 'node.lbj');
			const marked = await record(directory, path);

			for (const flags of [[], ['--why', marked]]) {
				const args = ['replay', path, '--json', ...flags];
				const released = runInTest(process.execPath, [join(directory, 'dist/agent/longbow-mesh.js'), ...args]);
				await released.closed;
				expect(released.stdout).toMatch(/silent/i);
				expect((await cli(args)).out.trim()).toBe(released.stdout.trim());
			}

			const pass = journalPlayable(await loadJournal([readFileSync(path)])).begin('recorder');
			while (!pass.ended) pass.advance(Number.POSITIVE_INFINITY);
			expect(pass.source('recorder')?.member(marked)).toMatchObject({ state: 'suspect', silent: true });
		});
	},
	[RELEASE_0_6_0],
);
