// Reads the entry points of a built package from its package.json.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { createMesh } from '../../src/mesh/index.ts';

interface EntryPoint {
	readonly types: string;
	readonly default: string;
}

/** The entry points by subpath: `''`, `/ring`, … */
export function entryPointsOf(directory: string): ReadonlyMap<string, EntryPoint> {
	const { exports } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));
	const entries = Object.entries<{ import: EntryPoint } | string>(exports).flatMap(([path, entry]) =>
		typeof entry === 'string' ? [] : [[path.slice(1), entry.import] as const],
	);
	return new Map(entries);
}

/** The URL of the module for an entry point of the package in `directory`. */
export function urlOfEntryPoint(directory: string, subpath = ''): string {
	const file = entryPointsOf(directory).get(subpath)?.default;
	if (file === undefined) throw new Error(`${directory} has no entry point "${subpath}"`);
	return pathToFileURL(join(directory, file)).href;
}

export function importEntryPoint<Exports = Record<string, unknown>>(
	directory: string,
	subpath: string,
): Promise<Exports> {
	return import(urlOfEntryPoint(directory, subpath));
}

export async function createMeshOf(directory: string): Promise<typeof createMesh> {
	return (await importEntryPoint<{ createMesh: typeof createMesh }>(directory, '')).createMesh;
}
