// Rotation keeps the newest journals, and leaves everything else alone.

import { execFileSync } from 'node:child_process';
import { lstat, mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { rotate } from './rotation.ts';

const START = '{"journal":"longbow-mesh",';

let directory: string;
let path: string;

beforeEach(async () => {
	directory = await mkdtemp(join(tmpdir(), 'longbow-rotation-'));
	path = join(directory, 'a.lbj');
});

afterEach(() => rm(directory, { recursive: true, force: true }));

async function run(text: string | number, olderBytes = 1e6): Promise<void> {
	const file = await rotate(path, olderBytes);
	await file.write(START + text);
	await file.close();
}

const textOf = async (suffix: string) => (await readFile(path + suffix, 'utf8')).slice(START.length);

it('creates a file that only its owner can read', async () => {
	await run(1);
	expect((await lstat(path)).mode & 0o777).toBe(0o600);
});

it('keeps the newest files that fit, and always the previous one', async () => {
	for (const each of [1, 2, 3, 4]) await run(each, 2 * (START.length + 1));
	expect(await readdir(directory)).toHaveLength(3);
	expect(await Promise.all(['', '.old', '.old.2'].map(textOf))).toEqual(['4', '3', '2']);
	await run(5, 1);
	expect(await readdir(directory)).toEqual(['a.lbj', 'a.lbj.old']);
});

it('keeps the first journal of a crash loop, and fills a gap in the names', async () => {
	for (let crash = 0; crash <= 12; crash++) await run(crash);
	await rm(`${path}.old.7`);
	await run(13);
	expect(await readdir(directory)).toHaveLength(13);
	expect(await textOf('.old.12')).toBe('0');
});

it.each(['', '{"jour', 'LBM', 'LBMJ\x01\nrecords', 'LBMJ\x02\nrecords'])(
	'rotates a file that contains %j',
	async (text) => {
		await writeFile(path, text);
		await run(1);
		expect(await readFile(`${path}.old`, 'utf8')).toBe(text);
	},
);

describe.each<[string, (at: string) => unknown]>([
	['a directory', (at) => mkdir(at)],
	['a database', (at) => writeFile(at, 'SQLite format 3\0')],
	['a file of zeros', (at) => writeFile(at, Buffer.alloc(100))],
	['a JSON file', (at) => writeFile(at, '{"journal":"a.lbj"}')],
	['a symbolic link', (at) => symlink('a.lbj.old.2', at)],
	['a named pipe', (at) => execFileSync('mkfifo', [at])],
])('%s', (_, create) => {
	it('at the path of the journal is rejected', async () => {
		await create(path);
		const { ino, size, ctimeMs } = await lstat(path);
		await expect(run(1)).rejects.toMatchObject({ code: 'NOT_A_JOURNAL', message: expect.stringContaining(path) });
		expect(await readdir(directory)).toEqual(['a.lbj']);
		expect(await lstat(path)).toMatchObject({ ino, size, ctimeMs });
	});

	it('at the name of a rotated file is skipped', async () => {
		await create(`${path}.old`);
		const { ino, size, ctimeMs } = await lstat(`${path}.old`);
		for (const each of [1, 2, 3, 4]) await run(each, 1);
		expect(await readdir(directory)).toEqual(['a.lbj', 'a.lbj.old', 'a.lbj.old.2']);
		expect(await textOf('.old.2')).toBe('3');
		expect(await lstat(`${path}.old`)).toMatchObject({ ino, size, ctimeMs });
	});
});
