// The table of the recipe for rooms in memory, for tests in simulated time.

import type { Room } from './room-history.ts';
import type { Table } from './rooms-recipe.ts';

/** Stands for the recipe's SQL, because simulated time does not wait for PostgreSQL. rooms.test.ts runs that. */
export class MemoryTable implements Table {
	readonly rooms = new Map<string, Room>();
	readonly #results = new Map<string, string>();

	async loadIfChanged(id: string, version: number) {
		const room = this.rooms.get(id);
		return room?.version === version ? undefined : structuredClone(room);
	}

	async findOperation(id: string, operation: string) {
		const result = this.#results.get(`${id} ${operation}`);
		return result === undefined ? undefined : { result };
	}

	async save(id: string, room: Room, operation: string, result: string) {
		const stored = this.rooms.get(id);
		if (stored && (stored.version !== room.version - 1 || this.#results.has(`${id} ${operation}`))) return false;
		this.rooms.set(id, structuredClone(room));
		this.#results.set(`${id} ${operation}`, result);
		return true;
	}
}

/** A table whose statements pass through `run`, which can delay them or let them fail. */
export function through(table: Table, run: <Result>(statement: () => Promise<Result>) => Promise<Result>): Table {
	return {
		loadIfChanged: (...args) => run(() => table.loadIfChanged(...args)),
		findOperation: (...args) => run(() => table.findOperation(...args)),
		save: (...args) => run(() => table.save(...args)),
	};
}
