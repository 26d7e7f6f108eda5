// Builds the recipes of the manual, which import longbow-mesh and the packages of test/tools by name, as users do.

import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { type BuildOptions, build } from 'esbuild';

const root = fileURLToPath(new URL('../..', import.meta.url));
const { exports } = createRequire(import.meta.url)('../../package.json');

/**
 * Bundles a file such as `examples/recipes/pm2.ts`, and returns the path of a module to run or import. It uses the
 * library in `dist`, so run `npm run build` first. `versions` replaces packages by others of test/tools, also in the
 * packages that import them.
 */
export async function buildRecipe(path: string, versions?: Readonly<Record<string, string>>): Promise<string> {
	// From this directory, Node.js finds the packages of test/tools.
	const outfile = join(root, 'test/tools/.cache', path.replace(/\.ts$/, '.mjs'));
	await build({
		entryPoints: [join(root, path)],
		outfile,
		bundle: true,
		...(versions ? withVersions(versions) : { packages: 'external' }),
		format: 'esm',
		platform: 'node',
		target: 'node26',
		tsconfigRaw: { compilerOptions: { experimentalDecorators: true } },
		plugins: [
			{
				name: 'built library',
				setup: ({ onResolve }) =>
					onResolve({ filter: /^longbow-mesh($|\/)/ }, ({ path: name }) => {
						const file = join(root, exports[name.replace('longbow-mesh', '.')].default);
						return { path: pathToFileURL(file).href, external: true };
					}),
			},
		],
	});
	return outfile;
}

/** Bundles the packages. Those in CommonJS need `require` for the modules of Node.js. */
function withVersions(alias: Readonly<Record<string, string>>): BuildOptions {
	const js = "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url);";
	return { alias, absWorkingDir: join(root, 'test/tools'), banner: { js } };
}
