// The log of messages that the processes of the chat service share.

import { appendFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { type Database, openDatabase } from '../../examples/chat/src/database.ts';

/** Opens one directory twice, as two processes do. */
async function openTwice() {
	const directory = mkdtempSync(join(tmpdir(), 'longbow-chat-'));
	const [a, b] = [await openDatabase(directory), await openDatabase(directory)];
	onTestFinished(async () => {
		await Promise.all([a.close(), b.close()]);
		rmSync(directory, { recursive: true });
	});
	return { a, b, file: join(directory, 'messages.jsonl') };
}

const messageOf = (text: string, room = 'lobby') => ({ id: text, room, user: 'ada', text, server: 'a' });

async function textsOf(database: Database, after: number | null = 0, count = 1_000): Promise<string[]> {
	return (await database.readMessages('lobby', after, count)).map(({ text }) => text);
}

it('gives concurrent messages the same consecutive numbers in all processes', async () => {
	const { a, b } = await openTwice();
	const writes = Array.from({ length: 200 }, (_, i) => (i % 2 ? a : b).addMessage(messageOf(`ü\t\n\u2028😀${i}`)));
	const stored = (await Promise.all(writes)).sort((x, y) => x.number - y.number);
	expect(stored.map(({ number }) => number)).toEqual(stored.map((_, i) => i + 1));
	for (const each of [a, b]) expect(await each.readMessages('lobby', 0, 1_000)).toEqual(stored);
});

it('stores a repeated id once, and numbers each room on its own', async () => {
	const { a, b } = await openTwice();
	const first = await a.addMessage(messageOf('1'));
	expect(await b.addMessage(messageOf('other', 'attic'))).toMatchObject({ number: 1 });
	expect(await b.addMessage({ ...messageOf('1'), server: 'b' })).toEqual(first);
	expect(await b.addMessage(messageOf('2'))).toMatchObject({ number: 2 });
	expect(await textsOf(a)).toEqual(['1', '2']);
});

it('reads the messages after a number, or the latest', async () => {
	const { a, b } = await openTwice();
	expect(await textsOf(b, null)).toEqual([]);
	for (const text of '12345') await a.addMessage(messageOf(text));
	expect([await textsOf(b, 1, 2), await textsOf(b, null, 2), await textsOf(b, 5)]).toEqual([
		['2', '3'],
		['4', '5'],
		[],
	]);
});

it('waits for a record that is being written, and skips one that a crash has cut short', async () => {
	const { a, file } = await openTwice();
	const record = `\t${JSON.stringify(messageOf('1'))}\n`;
	appendFileSync(file, record.slice(0, 20));
	expect(await textsOf(a)).toEqual([]);
	appendFileSync(file, record.slice(20) + record.slice(0, 20));
	await a.addMessage(messageOf('2'));
	expect(await textsOf(a)).toEqual(['1', '2']);
});
