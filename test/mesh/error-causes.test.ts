// A warning explains why a callback has failed, and other members learn only the message of the error.

import { expect, it } from 'vitest';
import { runCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';

async function detailOf(error: unknown): Promise<string> {
	const details: (string | undefined)[] = [];
	await runCluster({}, async (cluster) => {
		const mesh = await cluster.start({ name: 'a', onWarning: ({ detail }) => details.push(detail) });
		mesh.own('k', () => Promise.reject(error));
		await cluster.until(() => details.length > 0);
	});
	return details[0]!;
}

function circular(): Error {
	const error = new Error('again');
	return Object.assign(error, { cause: error });
}

function unreadable(): never {
	throw new Error('unreadable');
}

const refused = new AggregateError([new Error('refused ::1'), new Error('refused 127.0.0.1')], 'none answered');

it.each<[string, unknown, string[]]>([
	[
		'a cause with several errors',
		new TypeError('fetch failed', { cause: refused }),
		[
			'TypeError: fetch failed',
			'caused by: AggregateError: none answered',
			'caused by: Error: refused ::1',
			'caused by: Error: refused 127.0.0.1',
		],
	],
	['a cause that is a text', new Error('failed', { cause: 'a\nb' }), ['Error: failed', 'caused by: a\\x0ab']],
	['no cause that is null', new Error('failed', { cause: null }), ['Error: failed']],
	['an error that is its own cause', circular(), ['Error: again']],
	['a cause that throws', Object.defineProperty(new Error('failed'), 'cause', { get: unreadable }), ['Error: failed']],
	['an object with a message', { message: 'no such row' }, ['no such row']],
	['an object with an empty message', { message: '' }, ['[object Object]']],
	['an object whose message is no string', { message: 7 }, ['[object Object]']],
	['an object with a text of its own', { message: 'short', toString: () => 'long' }, ['long']],
])('the warning of a job shows %s', async (_, error, lines) => {
	expect((await detailOf(error)).split('\n').filter((line) => !/^\s+at /.test(line))).toEqual(lines);
});

it('a warning shows four causes, and stays short however long they are', async () => {
	const errors = Array.from({ length: 1_000 }, () => Object.assign(new Error('failed'), { stack: 'x'.repeat(50_000) }));
	const detail = await detailOf(new AggregateError(errors));
	expect(detail.match(/^caused by: /gm)).toHaveLength(4);
	expect(detail.length).toBeLessThan(33_000);
});

it.each([[new Error('failed', { cause: new Error('secret') })], [{ message: 'secret' }]])(
	'the caller of a handler that throws %o gets no more than its text',
	(thrown) =>
		runCluster({}, async (cluster) => {
			const [a, b] = await startNodes(cluster, ['a', 'b']);
			b.handle('t', () => Promise.reject(thrown));
			const error = await a.request('b', 't').catch((error) => error);
			expect(error).toMatchObject({ code: 'MESH_HANDLER_FAILED', message: expect.not.stringContaining('secret') });
		}),
);
