// Messages keep their headers between released and current members.

import { expect, it } from 'vitest';
import { agree, at, start } from '../support/mesh.ts';
import { followHeaders } from '../support/traces.ts';
import { until } from '../support/until.ts';
import { createMeshOf } from './entry-points.ts';
import { release } from './release-build.ts';

const PATIENT = { timeoutMs: 30_000 };

it('a released member gets the messages of a node that attaches headers', async () => {
	const old = await start('old', { suspicionTimeoutMs: 30_000 }, await createMeshOf(release));
	const options = { suspicionTimeoutMs: 30_000, seeds: [at(old)] };
	const [a, b] = [await start('a', options), await start('b', options)];
	await agree([old, a, b], 'a b old');
	const traces = followHeaders(({ method }) => ({ method }));
	const notes: string[] = [];
	for (const mesh of [old, a, b]) {
		mesh.subscribe('note', (message) => notes.push(`${mesh.name} ${message.text()}`));
		mesh.handle('echo', ({ bytes }) => bytes);
	}

	expect(await a.publish('note', 'all')).toEqual({ told: 2, of: 2 });
	expect(await a.send('old', 'note', 'one')).toEqual({ told: 1, of: 1 });
	await until('all notes are delivered', () => notes.length === 4);
	expect(notes.sort()).toEqual(['a all', 'b all', 'old all', 'old one']);
	const replies = await a.query('echo', 'hi', PATIENT);
	expect(replies.map((reply) => reply.status === 'fulfilled' && reply.value.text())).toEqual(['hi', 'hi', 'hi']);
	expect((await old.request('b', 'echo', 'hi', PATIENT)).text()).toBe('hi');

	const seen = traces.map(({ node, headers }) => `${node} ${headers.method}`);
	const withOld = ['b request', 'old publish', 'old query', 'old send'];
	expect(seen.sort()).toEqual(['a publish', 'a query', 'b publish', 'b query', ...withOld]);
});
