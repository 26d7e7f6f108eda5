// Builds the dashboard as a single page that loads nothing from other origins.

import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { svelte } from '@sveltejs/vite-plugin-svelte';
import type { CompileOptions } from 'svelte/compiler';
import { defineConfig, type Plugin } from 'vite';

const here = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

/** The SIL Open Font Licence must be distributed with the fonts. */
const fontLicence: Plugin = {
	name: 'font-licence',
	generateBundle() {
		const source = readFileSync(here('node_modules/@fontsource/ibm-plex-sans-condensed/LICENSE'), 'utf8');
		this.emitFile({ type: 'asset', fileName: 'fonts/LICENSE.txt', source });
	},
};

/** Makes Svelte's `hydrating` flag a constant, so that tree shaking removes the unused hydration code. */
const noHydration: Plugin = {
	name: 'no-hydration',
	transform(code, id) {
		if (!id.endsWith('/svelte/src/internal/client/dom/hydration.js')) return;
		const never = code
			.replace('export let hydrating = false;', 'export const hydrating = false;')
			.replace('\thydrating = value;\n', '');
		if (never.length === code.length)
			this.error('Svelte has changed its hydrating flag: update the no-hydration plugin.');
		return { code: never, map: null };
	},
};

/** No component awaits in its markup, which the compiler rejects by default. So tree shaking can remove that code. */
const noAsyncMarkup: Plugin = {
	name: 'no-async-markup',
	transform(code, id) {
		if (!id.endsWith('/svelte/src/internal/client/reactivity/async.js')) return;
		const never = code.replace('if (async.length === 0 && pending.length === 0) {', 'if (true) {');
		if (never === code) this.error('Svelte has changed its function flatten: update the no-async-markup plugin.');
		return { code: never, map: null };
	},
};

const compilerOptions: CompileOptions = {
	// Styles are scoped by the name of the component: shorter than Svelte's hashes, and readable in a browser.
	cssHash: ({ name }) => name,
	// A component without state would otherwise bring in the runtime of Svelte 4.
	runes: true,
	discloseVersion: false,
};

export default defineConfig({
	root: here('dashboard'),
	base: './',
	plugins: [svelte({ configFile: false, compilerOptions }), noHydration, noAsyncMarkup, fontLicence],
	build: {
		outDir: here('dist/dashboard'),
		emptyOutDir: true,
		target: 'es2023',
		assetsInlineLimit: 0, // the Content Security Policy forbids data: URLs
		modulePreload: { polyfill: false },
		reportCompressedSize: false,
		rolldownOptions: {
			checks: { pluginTimings: false }, // gives false warnings on a busy machine
			output: {
				entryFileNames: 'assets/[name]-[hash].js',
				assetFileNames: ({ names }) =>
					names.some((name) => name.endsWith('.woff2'))
						? 'fonts/[name]-[hash][extname]'
						: 'assets/[name]-[hash][extname]',
			},
		},
	},
});
