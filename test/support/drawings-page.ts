// Bundles the test page for canvas drawings into a temporary directory.

import { mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';

const PANELS = ['field', 'ring', 'shares', 'lanes', 'heat', 'traffic', 'paths'];
const ORDER: Readonly<Record<string, string>> = {
	field: '1',
	lanes: '1',
	ring: '2',
	shares: '2',
	heat: '2',
	traffic: '2',
	paths: '3',
};

/** Returns the page's URL, which takes a query such as `?n=24&theme=dark`. The caller removes the directory. */
export async function buildDrawings(): Promise<{ readonly directory: string; readonly url: string }> {
	const directory = await mkdtemp(join(tmpdir(), 'longbow-drawings-'));
	const { outputFiles } = await build({
		entryPoints: ['test/support/drawings/page.ts'], // relative to the repository root
		bundle: true,
		format: 'esm',
		outdir: directory,
		write: false,
		loader: { '.woff2': 'dataurl' },
		logLevel: 'silent',
	});
	const textOf = (ending: string): string => outputFiles.find(({ path }) => path.endsWith(ending))?.text ?? '';
	const columns = ['1', '2', '3'].map((column) => {
		const canvases = PANELS.filter((id) => ORDER[id] === column).map(
			(id) => `<p>${id}</p><canvas id="${id}"></canvas>`,
		);
		return `<section>${canvases.join('')}</section>`;
	});
	// Inline everything, because a file: page cannot load modules.
	const parts = [
		'<!doctype html><meta charset="utf-8"><title>Drawings</title>',
		`<style>${textOf('.css')}</style><body>${columns.join('')}`,
		`<script type="module">${textOf('.js').replaceAll('</script', '<\\/script')}</script></body>`,
	];
	const page = join(directory, 'index.html');
	await writeFile(page, parts.join('\n'));
	return { directory, url: pathToFileURL(page).href };
}
