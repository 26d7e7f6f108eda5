// The lock of a state directory, with real sockets.

import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { LONG_NAME, scratchDirectory, stateHolder } from '../../../test/support/state-holder.ts';
import { DirectoryLock } from './directory-lock.ts';

function lockOf(directory: string): DirectoryLock {
	const lock = new DirectoryLock(directory);
	onTestFinished(() => lock.release());
	return lock;
}

async function winnersOf(directory: string): Promise<readonly DirectoryLock[]> {
	const locks = Array.from({ length: 8 }, () => lockOf(directory));
	const results = await Promise.all(locks.map((lock) => lock.take()));
	return locks.filter((_, index) => results[index]);
}

it.each(['short', LONG_NAME])(
	'goes to one of many at once, also after a crash, and leaves nothing: %.8s',
	async (name) => {
		const directory = join(scratchDirectory(), name);
		const crashing = stateHolder();
		await crashing.open(directory);
		await crashing.process.end();
		for (let round = 0; round < 10; round++) {
			const winners = await winnersOf(directory);
			expect(winners).toHaveLength(1);
			await winners[0]!.release();
			expect(readdirSync(directory)).toEqual(['state.json']);
		}
	},
);

it('works with each length of the path around the limit of a socket', async () => {
	const parent = scratchDirectory();
	for (let length = 70; length < 115; length++) {
		const directory = `${parent}/`.padEnd(length, 'x');
		const winners = await winnersOf(directory);
		await winners[0]?.release();
		expect([winners.length, readdirSync(directory)]).toEqual([1, []]);
	}
});

it('stays with a paused process, however many others have tried', async () => {
	const directory = scratchDirectory();
	const paused = stateHolder();
	await paused.open(directory);
	paused.process.signal('SIGSTOP');
	const lock = lockOf(directory);
	// More than the backlog of a server.
	for (let tries = 0; tries < 520; tries++) expect(await lock.isHeld()).toBe(true);
	expect(await lock.take()).toBe(false);
});

it('is restored by its holder after the directory was deleted', async () => {
	const directory = join(scratchDirectory(), 'state');
	const holder = lockOf(directory);
	await holder.take();
	rmSync(directory, { recursive: true });
	expect([await holder.take(), await lockOf(directory).take()]).toEqual([true, false]);
});

it('deletes no file of another program', async () => {
	const directory = scratchDirectory();
	const file = join(directory, 'state.lock', 'owner');
	mkdirSync(join(directory, 'state.lock'));
	writeFileSync(file, 'other');
	await expect(lockOf(directory).take()).rejects.toThrow();
	expect([readdirSync(directory), readFileSync(file, 'utf8')]).toEqual([['state.lock'], 'other']);
});
