// Logging with a slow reader or a full disk.

import { execFileSync } from 'node:child_process';
import { closeSync, constants, mkdtempSync, openSync, readSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { until } from '../../test/support/until.ts';
import { LineSink } from './line-sink.ts';
import { jsonLog, reportingLosses } from './log.ts';

let directory: string;
beforeEach(() => {
	directory = mkdtempSync(join(tmpdir(), 'longbow-log-'));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

it('counts the lines dropped on a full disk', () => {
	const fd = openSync('/dev/full', 'w');
	const sink = new LineSink(fd);
	sink.write('one\n');
	sink.write('two\n');
	closeSync(fd);
	expect(sink.lost).toBe(2);
	expect(sink.reason).toMatch(/^ENOSPC/);
});

it('reports the number of lost lines once writing succeeds again', () => {
	const lines: string[] = [];
	const sink = { lost: 0, reason: '', broken: true, write: (line: string) => void lines.push(line) };
	const log = reportingLosses(
		jsonLog('a', {
			write(line) {
				if (!sink.broken) sink.write(line);
				else Object.assign(sink, { lost: sink.lost + 1, reason: 'ENOSPC' });
			},
		}),
		sink,
	);
	log.write({ level: 'info', event: 'first' });
	log.write({ level: 'info', event: 'second' });
	sink.broken = false;
	log.write({ level: 'info', event: 'third' });
	log.write({ level: 'info', event: 'fourth' });
	expect(lines.map((line) => JSON.parse(line)).map(({ event, reason }) => [event, reason])).toEqual([
		['third', undefined],
		['lost', '2 lines could not be written: ENOSPC'],
		['fourth', undefined],
	]);
});

it('buffers complete lines for a paused reader without blocking', async () => {
	const path = join(directory, 'pipe');
	execFileSync('mkfifo', [path]);
	const fd = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
	const sink = new LineSink(fd);
	const line = `${'x'.repeat(9_999)}\n`;
	for (let sent = 0; sent < 20; sent++) sink.write(line);
	const text = await textFrom(fd, (read) => read.length >= 20 * line.length);
	closeSync(fd);
	expect(text).toBe(line.repeat(20));
	expect(sink.lost).toBe(0);
});

it('starts a new line after a partial write', async () => {
	const path = join(directory, 'pipe');
	execFileSync('mkfifo', [path]);
	const first = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
	const fd = openSync(path, constants.O_WRONLY | constants.O_NONBLOCK);
	const sink = new LineSink(fd);
	sink.write(`${'x'.repeat(100_000)}\n`);
	closeSync(first);
	sink.write('lost\n');
	expect(sink.lost).toBe(2);
	const second = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
	sink.write('next\n');
	const text = await textFrom(second, (read) => read.endsWith('next\n'));
	closeSync(second);
	closeSync(fd);
	expect(text).toMatch(/^x+\nnext\n$/);
});

async function textFrom(fd: number, isComplete: (text: string) => boolean): Promise<string> {
	let text = '';
	const buffer = Buffer.alloc(65_536);
	await until('all lines have arrived', () => {
		try {
			text += buffer.toString('latin1', 0, readSync(fd, buffer));
		} catch (error) {
			if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
		}
		return isComplete(text);
	});
	return text;
}
