// A state directory survives an upgrade and a rollback, and those of earlier versions still open.

import { cpSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { MemoryNetwork } from '../../src/net/index.ts';
import { repository } from '../package/installed.ts';
import { agree, at, names, start } from '../support/mesh.ts';
import { runInTest } from '../support/run-in-test.ts';
import { stateHolder } from '../support/state-holder.ts';
import { createMeshOf, urlOfEntryPoint } from './entry-points.ts';
import { release } from './release-build.ts';
import { storedJson, storedPath } from './stored-files.ts';

const [OLD_KEY, NEW_KEY] = [new Uint8Array(32).fill(7), new Uint8Array(32).fill(8)];
const OPTIONS = { label: 'prod', keys: [OLD_KEY], suspicionTimeoutMs: 10_000 };

function emptyDirectory(): string {
	const directory = mkdtempSync(join(tmpdir(), 'longbow-released-state-'));
	onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
	return directory;
}

it.each(['5dd105c', '5463beee'])(
	'rejoins without seeds, using the members and rotated key that %s has stored',
	async (commit) => {
		const stateDir = emptyDirectory();
		cpSync(storedPath(`${commit}/state`), stateDir, { recursive: true });
		const { incarnation, members } = storedJson(`${commit}/state/state.json`);
		// The stored port of the peer may be in use on a real network.
		const network = new MemoryNetwork();
		const transportAt = (port: number) => network.transport({ host: '127.0.0.1', port });
		const peer = await start('peer', { ...OPTIONS, keys: [NEW_KEY], transport: transportAt(members[0].port) });
		const node = await start('node', { ...OPTIONS, stateDir, transport: transportAt(1) });
		expect(node.keyring!.keys.map((key) => Uint8Array.from(key))).toEqual([NEW_KEY]);
		expect(node.self.incarnation).toBeGreaterThan(incarnation);
		await agree([node, peer], 'node peer');
	},
);

it('rejoins without seeds, using the stored members and rotated key, after an upgrade and a rollback', async () => {
	const stateDir = emptyDirectory();
	const [released, current] = [await createMeshOf(release), await createMeshOf(repository)];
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

it('keeps the cluster of a directory that the release has written apart from that of the new seed', async () => {
	const stateDir = emptyDirectory();
	const released = await createMeshOf(release);
	const [prod, stage] = [await start('prod', OPTIONS), await start('stage', OPTIONS)];
	// The rollback drops what the current version has added to the file.
	for (const build of [undefined, released]) {
		const node = await start('node', { ...OPTIONS, stateDir, seeds: [at(prod)] }, build);
		await agree([node, prod], 'node prod');
		await node.leave();
	}
	const moved = await start('node', { ...OPTIONS, stateDir, seeds: [at(stage)] });
	await moved.ready();
	expect([names(prod), names(moved)]).toEqual(['prod', 'node stage']);
});

it('is not shared with a process of the release, whichever starts first', async () => {
	const [ours, theirs] = [emptyDirectory(), emptyDirectory()];
	await stateHolder().open(ours);
	const refusal = { code: 'MESH_STATE_IN_USE' };
	await expect(start('second', { stateDir: ours }, await createMeshOf(release))).rejects.toMatchObject(refusal);

	const program = `const { createMesh } = await import('${urlOfEntryPoint(release)}');
		await createMesh({ bindHost: '127.0.0.1', port: 0, stateDir: process.argv[1] });`;
	const old = runInTest(process.execPath, ['--input-type=module', '-e', program, theirs]);
	await old.until('the state is stored', () => existsSync(join(theirs, 'state.json')));
	await expect(start('second', { stateDir: theirs })).rejects.toMatchObject(refusal);
});
