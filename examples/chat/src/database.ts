// Keeps the data in a directory, so that the service runs without a server. Use your database instead.

import { createHash, randomUUID } from 'node:crypto';
import { appendFile, mkdir, open, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Table } from './cache.ts';

type Message = { id: string; room: string; user: string; text: string; server: string };
export type Database = Awaited<ReturnType<typeof openDatabase>>;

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

	// All processes append to one log, whose order numbers the messages of each room. A repeated id is skipped.
	const log = await open(join(directory, 'messages.jsonl'), 'a+');
	const rooms = new Map<string, Map<string, Message & { number: number }>>();
	let end = 0;
	async function load(room: string, position = end) {
		const { buffer } = await log.read({ position, buffer: Buffer.alloc((await log.stat()).size - position) });
		end = position + buffer.lastIndexOf('\n') + 1;
		// A record runs from a tab to a line feed, so one that a crash has cut short does not match.
		for (const [record] of buffer.toString().matchAll(/\t[^\t]*\n/g)) {
			const message: Message = JSON.parse(record);
			const byId = rooms.get(message.room) ?? new Map();
			if (!byId.has(message.id)) rooms.set(message.room, byId.set(message.id, { ...message, number: byId.size + 1 }));
		}
		return rooms.get(room);
	}
	async function addMessage(message: Message) {
		await log.appendFile(`\t${JSON.stringify(message)}\n`);
		return (await load(message.room))!.get(message.id)!;
	}
	const readMessages = async (room: string, after: number | null, count: number) =>
		[...((await load(room))?.values() ?? [])].slice(after ?? -count).slice(0, count);
	return { topics, addReport, addMessage, readMessages, close: () => log.close() };
}
