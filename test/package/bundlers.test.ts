// A service that bundles the installed package builds and runs, without the optional peers and without externals.

import { execFileSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { hasPackages, testPackage } from '../support/test-packages.ts';
import { entryPoints, type InstalledPackage, installPackage, manifest } from './installed.ts';

/** Writes `<name>.js` into `outdir` for each program. Rejects if the build has an error. */
type Bundler = (project: string, programs: Readonly<Record<string, string>>, outdir: string) => Promise<void>;

interface WebpackStats {
	toJson(options: object): { readonly errors: readonly { readonly message: string }[] };
}

const BUNDLERS: Readonly<Record<string, Bundler>> = {
	async esbuild(absWorkingDir, programs, outdir) {
		await build({ absWorkingDir, entryPoints: programs, outdir, bundle: true, platform: 'node', logLevel: 'silent' });
	},
	async webpack(context, entry, path) {
		const webpack =
			testPackage<(config: object, done: (error: unknown, stats: WebpackStats) => void) => void>('webpack');
		const config = { context, entry, output: { path }, target: 'node', mode: 'production' };
		const stats = await promisify(webpack)({ ...config, optimization: { minimize: false } });
		expect(stats.toJson({ all: false, errors: true }).errors.map(({ message }) => message)).toEqual([]);
	},
};

const LOADERS = {
	import: { extension: 'mjs', load: (name: string, from: string) => `import * as ${name} from '${from}';` },
	require: { extension: 'cjs', load: (name: string, from: string) => `const ${name} = require('${from}');` },
} as const;

const NODES = `async function main() {
	const local = { bindHost: '127.0.0.1', port: 0 };
	const a = await library.createMesh({ ...local, name: 'a' });
	const b = await library.createMesh({ ...local, name: 'b', seeds: ['127.0.0.1:' + a.address.port] });
	a.handle('double', (message) => 2 * message.json());
	await b.ready({ members: 2 });
	console.log((await b.request('a', 'double', 21)).json());
	await Promise.all([a.close(), b.close()]);
}
main();`;

/** The missing client is noticed before the file is read. */
const KUBERNETES = `const discovery = library.createKubernetesDiscovery({ labelSelector: 'a=b', defaultPort: 7946, kubeconfig: 'none' });
const stop = new AbortController();
const polling = setInterval(() => discovery.health.problem && stop.abort(), 10);
discovery.watch(stop.signal)[Symbol.asyncIterator]().next().then(() => {
	console.log(discovery.health.problem.text);
	clearInterval(polling);
});`;

const WITHOUT_PEERS = entryPoints.filter((entryPoint) => !entryPoint.endsWith('/socket.io'));

describe.runIf(hasPackages('the bundles of the package', 'webpack'))('a bundle', () => {
	let installed: InstalledPackage;
	beforeAll(() => {
		installed = installPackage();
		rmSync(join(installed.project, '../node_modules/socket.io-adapter'));
	});
	afterAll(() => installed?.[Symbol.dispose]());

	it('is built in a project that has none of the optional peers', () => {
		const { resolve } = createRequire(join(installed.project, 'index.js'));
		for (const peer of Object.keys(manifest.peerDependencies!)) expect(() => resolve(peer)).toThrow('Cannot find');
	});

	it.each([
		['esbuild', 'import'],
		['esbuild', 'require'],
		['webpack', 'import'],
		['webpack', 'require'],
	] as const)(
		'by %s of a service that uses %s runs with each entry point',
		{ timeout: 120_000 },
		async (bundler, loader) => {
			const { project } = installed;
			const { extension, load } = LOADERS[loader];
			const outdir = join(project, '..', `${bundler}-${loader}`);
			const write = (name: string, entryPoint: string, code: string): [string, string] => {
				writeFileSync(join(project, `${name}.${extension}`), `${load('library', entryPoint)}\n${code}`);
				return [name, `./${name}.${extension}`];
			};
			const programs = [
				write('nodes', manifest.name, NODES),
				write('kubernetes', `${manifest.name}/discovery`, KUBERNETES),
				...WITHOUT_PEERS.map((each, i) =>
					write(`exports-${i}`, each, 'console.log(Object.keys(library).sort().join());'),
				),
			];
			await BUNDLERS[bundler]!(project, Object.fromEntries(programs), outdir);

			// Outside the project, so a bundle cannot fall back on the installed package.
			const run = (name: string): string =>
				execFileSync(process.execPath, [`${name}.js`], { cwd: outdir, encoding: 'utf8', timeout: 60_000 }).trim();
			expect(run('nodes')).toBe('42');
			expect(run('kubernetes')).toContain('client, which is not installed: npm install @kubernetes/client-node');
			const unbundled = createRequire(join(project, 'index.js'));
			for (const [i, entryPoint] of WITHOUT_PEERS.entries())
				expect(run(`exports-${i}`), entryPoint).toBe(Object.keys(unbundled(entryPoint)).sort().join());
		},
	);
});
