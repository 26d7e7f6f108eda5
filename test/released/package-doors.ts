// The doors of a built package: what a program can import of it, as its package.json says.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

interface Door {
	readonly types: string;
	readonly default: string;
}

/** By what follows the package's name in an import: `''`, `/ring`, … */
export function doorsOf(folder: string): ReadonlyMap<string, Door> {
	const { exports } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
	const doors = Object.entries<(Door & { import?: Door }) | string>(exports).flatMap(([path, door]) =>
		typeof door === 'string' ? [] : [[path.slice(1), door.import ?? door] as const],
	);
	return new Map(doors);
}

/** What a program gets that imports this door. */
export function openDoor<Exports = Record<string, unknown>>(folder: string, door: string): Promise<Exports> {
	const file = doorsOf(folder).get(door)?.default;
	if (file === undefined) throw new Error(`${folder} has no door "${door}"`);
	return import(pathToFileURL(join(folder, file)).href);
}
