// A state directory survives an upgrade to the current build and a rollback.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { repository } from '../package/installed.ts';
import { agree, at, start } from '../support/mesh.ts';
import { createMeshOf } from './entry-points.ts';
import { describeStoredFiles } from './release-build.ts';
import { LATER_RELEASES } from './releases.ts';

const [OLD_KEY, NEW_KEY] = [new Uint8Array(32).fill(7), new Uint8Array(32).fill(8)];
const OPTIONS = { label: 'prod', keys: [OLD_KEY], suspicionTimeoutMs: 10_000 };

await describeStoredFiles(({ directory }) => {
	it('rejoins without seeds, using the stored members and rotated key, after an upgrade and a rollback', async () => {
		const stateDir = mkdtempSync(join(tmpdir(), 'longbow-released-state-'));
		onTestFinished(() => rmSync(stateDir, { recursive: true, force: true }));
		const [released, current] = [await createMeshOf(directory), await createMeshOf(repository)];
		const peer = await start('peer', OPTIONS, released);
		let node = await start('node', { ...OPTIONS, stateDir, seeds: [at(peer)] }, released);
		await agree([node, peer], 'node peer');
		for (const { keyring } of [node, peer]) {
			keyring!.add(NEW_KEY);
			keyring!.use(NEW_KEY);
			keyring!.remove(OLD_KEY);
		}

		for (const build of [current, released]) {
			const { incarnation } = node.self;
			await node.leave();
			node = await start('node', { ...OPTIONS, stateDir }, build);
			expect(node.keyring!.keys.map((key) => Uint8Array.from(key))).toEqual([NEW_KEY]);
			expect(node.self.incarnation).toBeGreaterThan(incarnation);
			await agree([node, peer], 'node peer');
		}
	});
}, LATER_RELEASES);
