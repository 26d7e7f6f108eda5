// Loads the recipe for rooms, as it is or with one of its checks removed.

import { readFileSync } from 'node:fs';
import { transform } from 'esbuild';
import type { Mesh } from '../../src/mesh/index.ts';
import type { TestCluster } from '../../src/testing/index.ts';
import type { Pool } from './postgres.ts';
import type { Room, Rooms } from './room-history.ts';

export interface Table {
	loadIfChanged(id: string, version: number): Promise<Room | undefined>;
	findOperation(id: string, operation: string): Promise<{ result: string } | undefined>;
	save(id: string, room: Room, operation: string, result: string): Promise<boolean>;
}

export interface Recipe {
	readonly SCHEMA: string;
	createRooms(mesh: Mesh, table: Table, maxRooms?: number, now?: () => number, delay?: () => Promise<void>): Rooms;
	createTable(pool: Pool): Table;
}

export type Mutation = readonly [from: string, to: string];

const PATH = 'examples/recipes/rooms.ts';

/** The arguments `now` and `delay` of `createRooms`. */
export function simulatedTime(cluster: TestCluster) {
	return [() => cluster.now, () => cluster.sleep(300)] as const;
}

export async function loadRecipe([from, to]: Mutation = ['', '']): Promise<Recipe> {
	const source = readFileSync(new URL(`../../${PATH}`, import.meta.url), 'utf8');
	if (!source.includes(from)) throw new Error(`${PATH} lacks ${from}`);
	// It imports only types.
	const { code } = await transform(source.replace(from, to), { loader: 'ts', format: 'iife', globalName: 'recipe' });
	return new Function(`${code}\nreturn recipe;`)();
}
