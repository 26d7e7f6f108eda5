// Writing to a disk that accepts only part of a write, is full for a while, or fails to open or close a file.

import { expect, it } from 'vitest';
import { BackgroundFile, type WritableFile } from './background-file.ts';

const FULL = new Error('ENOSPC: no space left on device');

function setup() {
	const disk = { files: [] as string[], space: 100, canOpen: true, canClose: true };
	const open = (): WritableFile => {
		if (!disk.canOpen) throw FULL;
		const index = disk.files.push('') - 1;
		return {
			async write(bytes) {
				const bytesWritten = Math.min(5, bytes.length, disk.space);
				if (bytesWritten === 0) throw FULL;
				disk.space -= bytesWritten;
				disk.files[index] += Buffer.from(bytes).toString('utf8', 0, bytesWritten);
				return { bytesWritten };
			},
			close: () => (disk.canClose ? Promise.resolve() : Promise.reject(FULL)),
		};
	};
	const file = new BackgroundFile(open(), async () => open());
	file.write(Buffer.from('one two '));
	file.write(Buffer.from('three'));
	file.rotate();
	file.write(Buffer.from('four'));
	return { disk, file };
}

it('writes all data in order, including data queued during a flush', async () => {
	const { disk, file } = setup();
	const flushed = file.flush();
	file.write(Buffer.from(' five'));
	await Promise.all([flushed, file.close()]);
	expect(disk.files).toEqual(['one two three', 'four five']);
});

it.each([{ space: 6 }, { canOpen: false }, { canClose: false }])('resumes at the same byte after %o', async (fault) => {
	const { disk, file } = setup();
	const healthy = { ...disk };
	Object.assign(disk, fault);
	await expect(file.flush()).rejects.toBe(FULL);
	Object.assign(disk, healthy);
	await file.close();
	expect(disk.files).toEqual(['one two three', 'four']);
});

it('reports an error that occurs only when the file is closed', async () => {
	const { disk, file } = setup();
	await file.flush();
	disk.canClose = false;
	await expect(file.close()).rejects.toBe(FULL);
});
