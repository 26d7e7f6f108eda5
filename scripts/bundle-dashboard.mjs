// Builds the dashboard with Vite into dist/dashboard, with gzip copies of its text files.

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { relative } from 'node:path';
import { gzipSync } from 'node:zlib';
import { build } from 'vite';
import { bundledPackages, packageDirectories } from './third-party.mjs';

/**
 * @param {string} root the repository
 * @returns {Promise<string[]>} directories of the bundled third-party packages
 */
export async function bundleDashboard(root) {
	const { output } = await build({
		root: `${root}/dashboard`,
		configFile: `${root}/vite.config.ts`,
		logLevel: 'warn',
	});
	compress(`${root}/dist/dashboard`);
	const assets = output.flatMap((file) => (file.type === 'asset' ? file.originalFileNames : []));
	return [
		...bundledPackages(root, output),
		...packageDirectories(
			root,
			assets.map((path) => relative(root, `${root}/dashboard/${path}`)),
		),
	];
}

/**
 * Writes a `.gz` copy of each text file, so that the agent does not have to compress at run time.
 *
 * @param {string} directory
 */
function compress(directory) {
	for (const name of readdirSync(directory, { recursive: true, encoding: 'utf8' })) {
		if (!/\.(html|js|css|svg|txt)$/.test(name)) continue;
		writeFileSync(`${directory}/${name}.gz`, gzipSync(readFileSync(`${directory}/${name}`), { level: 9 }));
	}
}
