// Loads the node of the previous release from the git history, so that it can run in a simulated process.

import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { startNode } from '../../src/mesh/index.ts';
import { RELEASE_COMMIT } from '../released/release.ts';
import type { Instance, NodeWorld } from './world.ts';

const loaded = new Map<string, Promise<unknown>>();

/** @throws if the clone lacks the commit: run `git fetch --unshallow`. */
export async function releasedStartNode(): Promise<typeof startNode> {
	return (await releasedModules<{ startNode: typeof startNode }>(['mesh/create-mesh.ts'])).startNode;
}

/** The exports of these files in the `src` of the release, from one bundle. */
export function releasedModules<Exports>(files: readonly string[]): Promise<Exports> {
	const key = files.join();
	const exports = loaded.get(key) ?? load(files);
	loaded.set(key, exports);
	return exports as Promise<Exports>;
}

/** Replaces the node with the released one, at the same address. */
export async function rollBack(world: NodeWorld, instance: Instance, start: typeof startNode): Promise<void> {
	const { mesh, process, id } = instance;
	world.cluster.log(`rollback of ${id}`);
	instance.isLeaving = true;
	await mesh.close();
	// Nothing checks the delegate of a release, so its calls would count as those of the next process.
	const options = { ...mesh.options, events: undefined, keys: world.options.keys, seeds: world.addresses };
	const older = await start(options, process);
	world.instances.push({ ...instance, id: `${id} (released)`, mesh: older, isLeaving: false });
}

async function load(files: readonly string[]): Promise<unknown> {
	const directory = mkdtempSync(join(tmpdir(), 'longbow-released-'));
	try {
		const [archive, outfile] = [join(directory, 'src.tar'), join(directory, 'node.mjs')];
		// On CI, another user owns the checkout.
		execFileSync('git', [
			'-c',
			`safe.directory=${process.cwd()}`,
			'archive',
			'--output',
			archive,
			RELEASE_COMMIT,
			'src',
		]);
		execFileSync('tar', ['-xf', archive, '-C', directory]);
		// Not imported, because the mutants bundle this file, and esbuild cannot be bundled.
		const { build }: typeof import('esbuild') = createRequire(join(process.cwd(), 'package.json'))('esbuild');
		const stdin = { contents: files.map((file) => `export * from './src/${file}';`).join(''), resolveDir: directory };
		await build({ stdin, outfile, bundle: true, format: 'esm', platform: 'node', logLevel: 'silent' });
		return await import(pathToFileURL(outfile).href);
	} finally {
		rmSync(directory, { recursive: true, force: true });
	}
}
