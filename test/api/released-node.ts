// Loads the node of the latest release from the git history, so that it can run in a simulated process.

import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { startNode } from '../../src/mesh/index.ts';
import { RELEASES_WITH_CHANNELS } from '../released/releases.ts';

let loaded: Promise<typeof startNode> | undefined;

/** Earlier releases have no `Runtime`. @throws if the clone lacks the commit: run `git fetch --unshallow`. */
export function releasedStartNode(): Promise<typeof startNode> {
	loaded ??= load(RELEASES_WITH_CHANNELS[0]!.commit);
	return loaded;
}

async function load(commit: string): Promise<typeof startNode> {
	const directory = mkdtempSync(join(tmpdir(), 'longbow-released-'));
	try {
		const [archive, outfile] = [join(directory, 'src.tar'), join(directory, 'node.mjs')];
		// On CI, another user owns the checkout.
		execFileSync('git', ['-c', `safe.directory=${process.cwd()}`, 'archive', '--output', archive, commit, 'src']);
		execFileSync('tar', ['-xf', archive, '-C', directory]);
		// Not imported, because the mutants bundle this file, and esbuild cannot be bundled.
		const { build }: typeof import('esbuild') = createRequire(join(process.cwd(), 'package.json'))('esbuild');
		const entryPoints = [join(directory, 'src/mesh/create-mesh.ts')];
		await build({ entryPoints, outfile, bundle: true, format: 'esm', platform: 'node', logLevel: 'silent' });
		return (await import(pathToFileURL(outfile).href)).startNode;
	} finally {
		rmSync(directory, { recursive: true, force: true });
	}
}
