// A process that ends right after `publish` still sends its messages.

import { expect, it } from 'vitest';
import { at, start } from '../support/mesh.ts';
import { Running } from '../support/running.ts';
import { until } from '../support/until.ts';

const LIBRARY = new URL('../../dist/esm/mesh.js', import.meta.url);
const COUNT = 40;

it.each([
	['process.exit', 'publish(); process.exit()'],
	['an uncaught exception', "publish(); throw new Error('crash')"],
	['process.exit with a link', "await mesh.publish('large', 'x'.repeat(99_000)); publish(2_000); process.exit()"],
	['an exit listener that runs first', "process.prependListener('exit', () => publish()); process.exit()"],
	['an exit listener that runs last', "process.on('exit', () => publish()); process.exit()"],
])('messages arrive in order after %s', async (_, ending) => {
	// The sender must not be declared dead while a busy machine delays its start.
	const receiver = await start('receiver', { suspicionTimeoutMs: 10_000, deadOnRefusal: false });
	const received: number[] = [];
	receiver.subscribe('evict', (message) => received.push(message.json<{ i: number }>().i));
	const program = `
		import { createMesh } from '${LIBRARY}';
		const mesh = await createMesh({ name: 'sender', bindHost: '127.0.0.1', port: 0, seeds: ['${at(receiver)}'] });
		await mesh.ready({ members: 2 });
		function publish(bytes = 200) {
			for (let i = 0; i < ${COUNT}; i++) mesh.publish('evict', { i, padding: 'x'.repeat(bytes) });
		}
		${ending}`;
	await new Running(process.execPath, ['--input-type=module', '--eval', program]).exited;
	await until('all messages arrive', () => received.length >= COUNT);
	expect(received).toEqual(Array.from({ length: COUNT }, (_, i) => i));
});

it('closed nodes leave no exit listener behind', async () => {
	const before = process.listenerCount('exit');
	const nodes = await Promise.all(['a', 'b', 'c'].map((name) => start(name)));
	expect(process.listenerCount('exit')).toBe(before + 1);
	await Promise.all(nodes.map((mesh) => mesh.close()));
	expect(process.listenerCount('exit')).toBe(before);
});
