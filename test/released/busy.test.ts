// Current and released processes whose event loops are all busy exchange messages, and detect a crash together.

import { expect, it } from 'vitest';
import { repository } from '../package/installed.ts';
import { runInTest } from '../support/run-in-test.ts';
import type { Running } from '../support/running.ts';
import { urlOfEntryPoint } from './entry-points.ts';
import { release } from './release-build.ts';

const REQUESTS = 10;

/** Once all four have joined, each turn takes 300 ms, and sends one request to each other member. */
const PROGRAM = `
const [entryPoint, name, ...seeds] = process.argv.slice(1);
const { createMesh } = await import(entryPoint);
const mesh = await createMesh({ name, seeds, bindHost: '127.0.0.1', port: 0 });
const received = {};
mesh.handle('next', (message) => (received[message.from] ??= []).push(message.json()));
mesh.on('dead', (member) => console.log('dead ' + member.name));
console.log('127.0.0.1:' + mesh.address.port);
await mesh.ready({ members: 4 });
const others = mesh.members.filter((member) => member.name !== name);
const replies = [];
for (let turn = 0; ; turn++) {
	for (const other of turn < ${REQUESTS} ? others : [])
		replies.push(mesh.request(other.name, 'next', turn, { timeoutMs: 60_000 }).then((reply) => reply.text(), String));
	if (turn === ${REQUESTS}) Promise.all(replies).then((texts) => console.log('replies ' + texts.join()));
	Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300);
	await new Promise(setImmediate);
}`;

function start(directory: string, name: string, ...seeds: string[]): Running {
	const entryPoint = urlOfEntryPoint(directory);
	return runInTest(process.execPath, ['--input-type=module', '-e', PROGRAM, entryPoint, name, ...seeds], {
		title: name,
	});
}

function linesOf({ lines }: Running, start: string): string[] {
	return lines.filter((line) => line.startsWith(start));
}

it('busy members of both versions reply in order, and all learn of a crash', async () => {
	const first = start(repository, 'new-1');
	const seed = await first.until('it listens', () => linesOf(first, '127.')[0]);
	const survivors = [first, start(repository, 'new-2', seed), start(release, 'old-1', seed)];
	const victim = start(release, 'old-2', seed);
	const counts = Array.from({ length: 3 * REQUESTS }, (_, index) => 1 + Math.floor(index / 3));
	for (const each of [...survivors, victim])
		expect(await each.until('all replies', () => linesOf(each, 'replies')[0], 60_000)).toBe(`replies ${counts}`);
	await victim.end();
	for (const each of survivors) await each.until('the death', () => linesOf(each, 'dead')[0], 60_000);
	expect(survivors.flatMap((each) => linesOf(each, 'dead'))).toEqual(['dead old-2', 'dead old-2', 'dead old-2']);
});
