// Reads the manual and the source files that tests compare it with.

import { readdirSync, readFileSync } from 'node:fs';

const ROOT = new URL('../../', import.meta.url);

/** Reads a file by its path in the repository. */
export const read = (path: string): string => readFileSync(new URL(path, ROOT), 'utf8');

/** Concatenates the files below a directory whose relative paths match. */
export function readAll(directory: string, pattern: RegExp): string {
	return readdirSync(new URL(directory, ROOT), { recursive: true, encoding: 'utf8' })
		.filter((path) => pattern.test(path))
		.map((path) => read(`${directory}/${path}`))
		.join('\n');
}

/** The paths of the pages in `docs`, without the internals. */
export function manualPages(): string[] {
	return readdirSync(new URL('docs', ROOT), { recursive: true, encoding: 'utf8' })
		.map((path) => `docs/${path.replaceAll('\\', '/')}`)
		.filter((path) => path.endsWith('.md') && !path.startsWith('docs/internals/'));
}

/** The text of those pages. */
export const readManual = (): string => manualPages().map(read).join('\n');

/** The distinct values of the pattern's first group, sorted. */
export function namesIn(text: string, pattern: RegExp): string[] {
	return [...new Set(Array.from(text.matchAll(pattern), ([, name]) => name as string))].sort();
}

/** The cells of the table rows that start with a code span, in every section with this heading. */
export function rowsUnder(text: string, heading: string): (readonly string[])[] {
	return text
		.split(/^#+ /m)
		.filter((section) => section.startsWith(`${heading}\n`))
		.flatMap((section) => [...section.matchAll(/^\| `([^`]+)` \| (.*) \|$/gm)])
		.map(([, name, rest]) => [name!, ...rest!.split(' | ')]);
}

/** The rows of the tables with the options of `createMesh`. */
export function documentedOptions(): (readonly string[])[] {
	return ['Options of createMesh', 'Options of the protocol'].flatMap((heading) =>
		rowsUnder(read('docs/options.md'), heading),
	);
}
