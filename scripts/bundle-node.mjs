// Bundles code for Node.js into few files, because each additional file takes as long to load as 50 KB of code.

import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { rolldown } from 'rolldown';
import { withSlashes } from './paths.mjs';
import { bundledPackages } from './third-party.mjs';

/** The module that replaces the global `Promise` in all bundled code. */
export const NATIVE_PROMISE = 'src/timers/native-promise.ts';

/**
 * @param {string} root the repository
 * @param {object} options
 * @param {string | Record<string, string>} options.input
 * @param {string} options.outdir
 * @param {readonly [name: string, sources: RegExp][]} options.files Chunks, in order of priority. Each contains the matching
 * sources and their imports, unless an earlier chunk has them. The bundler splits the remaining code automatically.
 * @param {string} [options.firstLine] banner of each entry file, such as a shebang
 * @param {import('rolldown').Plugin[]} [options.plugins]
 * @returns {Promise<string[]>} directories of the bundled third-party packages
 */
export async function bundleForNode(root, { input, outdir, files, firstLine = '', plugins }) {
	const { version, peerDependencies = {} } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
	rmSync(join(root, outdir), { recursive: true, force: true });
	const bundle = await rolldown({
		cwd: root,
		input,
		platform: 'node',
		external: Object.keys(peerDependencies),
		plugins,
		transform: {
			target: 'node26',
			// Only unused services of grpc-js read `__dirname`, for which the bundler would write `import.meta.dirname`.
			define: { __LONGBOW_VERSION__: JSON.stringify(version), __dirname: 'undefined' },
			inject: { Promise: [join(root, NATIVE_PROMISE), 'NativePromise'] },
		},
		// Inlining a constant can leave a bare import, which causes warnings in users' bundlers.
		optimization: { inlineConst: false },
		logLevel: 'warn',
	});
	const groups = files.map(([name, sources], i) => ({
		name,
		test: (path) => sources.test(withSlashes(path)),
		priority: files.length - i,
	}));
	const { output } = await bundle.write({
		dir: join(root, outdir),
		chunkFileNames: '[name]-[hash].js',
		banner: ({ isEntry }) => (isEntry ? firstLine : ''),
		comments: { legal: true, annotation: true, jsdoc: false },
		codeSplitting: { groups },
	});
	await bundle.close();
	return bundledPackages(root, output);
}
