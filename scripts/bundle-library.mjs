// Bundles the library into dist/esm: one file for each entry point in src/exports, plus shared chunks.

import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { bundleForNode } from './bundle-node.mjs';

/**
 * @param {string} root the repository
 * @returns {Promise<string[]>} directories of the bundled third-party packages
 */
export function bundleLibrary(root) {
	const entryPoints = readdirSync(join(root, 'src/exports')).map((file) => [
		basename(file, '.ts'),
		`src/exports/${file}`,
	]);
	return bundleForNode(root, {
		input: Object.fromEntries(entryPoints),
		outdir: 'dist/esm',
		files: [
			// swim, ring and status also run in browsers, so they must not share a chunk with code that needs Node.js.
			['swim', /src\/swim\//],
			['ring', /src\/ring\//],
			['status', /src\/status\//],
			['node', /src\/(timers|wire|net|discovery|serf|journal)\//],
			['mesh', /src\/mesh\//],
		],
	});
}
