// An error of many megabytes is cut wherever a node reports or keeps it.

import { expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { runCluster } from '../../src/testing/index.ts';

/** Each line break becomes four characters in a warning. */
const HUGE = `the body was ${'\n'.repeat(20_000_000)}`;
const LENGTH_MAX = 70_000;

function throwHuge(): never {
	throw new Error(HUGE);
}

it.each<[string, (mesh: Mesh) => unknown]>([
	['a job', (mesh) => mesh.own('k', throwHuge)],
	['a schedule', (mesh) => mesh.schedule('k', 2_000, throwHuge)],
	['a subscriber', (mesh) => mesh.subscribe('t', throwHuge)],
])('the warning of %s has the start of the message, and the stack', async (_, register) => {
	const details: (string | undefined)[] = [];
	await runCluster({}, async (cluster) => {
		const mesh = await cluster.start({ name: 'a', onWarning: ({ detail }) => details.push(detail) });
		register(mesh);
		await mesh.publish('t');
		await cluster.until(() => details.length > 0);
		expect(JSON.stringify(mesh.status.jobs ?? []).length).toBeLessThan(2 * LENGTH_MAX);
	});
	expect(details[0]!.length).toBeLessThan(LENGTH_MAX);
	expect(details[0]).toMatch(/^Error: the body was (\\x0a)+…\n\s+at .*throwHuge/);
});

it.each([
	['a text', HUGE],
	['an error whose stack has another message', Object.assign(new Error('short'), { stack: HUGE })],
])('a warning is short if a job throws %s', async (_, error) => {
	const details: (string | undefined)[] = [];
	await runCluster({}, async (cluster) => {
		(await cluster.start({ name: 'a', onWarning: ({ detail }) => details.push(detail) })).own('k', () =>
			Promise.reject(error),
		);
		await cluster.until(() => details.length > 0);
	});
	expect(details[0]!.length).toBeLessThan(LENGTH_MAX);
});
