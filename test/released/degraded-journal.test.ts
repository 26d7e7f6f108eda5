// A journal in which a release has recorded a degraded member replays with that mark.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createNodeTransport, type Transport } from '../../src/net/index.ts';
import { randomBelow, seededRandom } from '../../src/swim/index.ts';
import { cli } from '../support/cli.ts';
import { agree, at, start } from '../support/mesh.ts';
import { until } from '../support/until.ts';
import { createMeshOf } from './entry-points.ts';
import { describeReleases } from './release-build.ts';
import { RELEASES_WITH_REGISTRIES } from './releases.ts';

const OPTIONS = { suspicionTimeoutMs: 30_000, onWarning: () => undefined };

/**
 * Receives a random third of the packets. The traffic is periodic, so a fixed pattern can keep all acks of the node's
 * own probes, and the node would see no loss.
 */
function lossyTransport(): Transport {
	const real = createNodeTransport({ host: '127.0.0.1', port: 0, streams: true });
	const random = seededRandom(1);
	return {
		faults: real.faults,
		open: (deliver) =>
			real.open((input) => (input.type !== 'packet' || randomBelow(random, 3) === 0) && deliver(input)),
		close: () => real.close(),
		perform: (output) => real.perform(output),
	};
}

await describeReleases(({ directory }) => {
	it('replays a journal that ends with a degraded member', async () => {
		const journals = mkdtempSync(join(tmpdir(), 'longbow-released-journal-'));
		onTestFinished(() => rmSync(journals, { recursive: true, force: true }));
		const path = join(journals, 'node.lbj');
		const createMesh = await createMeshOf(directory);
		const recorder = await start('recorder', { ...OPTIONS, journal: { path } }, createMesh);
		const seeded = { ...OPTIONS, seeds: [at(recorder)] };
		const peers = [await start('a', seeded, createMesh), await start('b', seeded, createMesh)];
		await agree([recorder, ...peers], 'a b recorder');
		await start('lossy', { ...seeded, transport: lossyTransport() }, createMesh);
		await until('it is degraded', () => recorder.member('lossy')?.degraded);
		await recorder.close();
		expect((await cli(['replay', path])).out).toMatch(/^lossy .* degraded /m);
	});
}, RELEASES_WITH_REGISTRIES);
