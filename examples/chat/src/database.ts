// Keeps topics and reports in a directory, so that the service runs without a server. Use your database instead.

import { createHash, randomUUID } from 'node:crypto';
import { appendFile, mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Table } from './cache.ts';

export async function openDatabase(directory: string) {
	await mkdir(directory, { recursive: true });
	const fileOf = (room: string): string => join(directory, createHash('sha256').update(room).digest('hex'));
	const topics: Table = {
		get: (room) =>
			readFile(fileOf(room), 'utf8').catch((error) => (error.code === 'ENOENT' ? '' : Promise.reject(error))),
		async set(room, topic) {
			const draft = join(directory, randomUUID());
			await writeFile(draft, topic);
			await rename(draft, fileOf(room));
		},
	};
	const addReport = (report: object) => appendFile(join(directory, 'reports.jsonl'), `${JSON.stringify(report)}\n`);
	return { topics, addReport };
}
