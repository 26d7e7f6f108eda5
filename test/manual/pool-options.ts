// Reads the options that a page or a recipe passes to its pool of PostgreSQL connections.

import { runInNewContext } from 'node:vm';
import { read } from '../support/manual.ts';

export interface PoolOptions {
	readonly connectionTimeoutMillis: number;
	readonly statement_timeout: number;
	readonly query_timeout: number;
}

export function poolOptionsIn(path: string): PoolOptions {
	const [options] = /(?<=new pg\.Pool)\(\{.*?\}\)/s.exec(read(path))!;
	return { ...runInNewContext(options) };
}
