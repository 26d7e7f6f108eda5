// A released member overloads a current one, and is not misled by mechanisms that it does not know.

import { describe, expect, it } from 'vitest';
import type { Mesh, MeshOptions } from '../../src/mesh/index.ts';
import { repository } from '../package/installed.ts';
import { agree, at, start } from '../support/mesh.ts';
import { createMeshOf } from './entry-points.ts';
import { describeReleases } from './release-build.ts';
import { LATER_RELEASES, RELEASES_WITH_CHANNELS, SECOND_RELEASE } from './releases.ts';

const ENCRYPTED: MeshOptions = { label: 'prod', keys: [new Uint8Array(32).fill(7)] };
const range = (length: number): number[] => Array.from({ length }, (_, i) => i);

async function startPair(
	directory: string,
	security: MeshOptions,
): Promise<{ old: Mesh; current: Mesh; warnings: string[] }> {
	const options = { ...security, suspicionTimeoutMs: 30_000 };
	const warnings: string[] = [];
	const onWarning = ({ message }: { message: string }) => warnings.push(message);
	const old = await start('old', options, await createMeshOf(directory));
	const current = await start('current', { ...options, seeds: [at(old)], onWarning }, await createMeshOf(repository));
	await agree([old, current], 'current old');
	return { old, current, warnings };
}

await describeReleases(({ directory }) => {
	it('gets all of 200 large replies from a current member', async () => {
		const { old, current } = await startPair(directory, ENCRYPTED);
		current.handle('page', () => new Uint8Array(262_144));
		const replies = await Promise.all(range(200).map(() => old.request('current', 'page', '', { timeoutMs: 30_000 })));
		expect(replies.map(({ bytes }) => bytes.length)).toEqual(range(200).map(() => 262_144));
	});
}, RELEASES_WITH_CHANNELS);

await describeReleases(({ commit, directory }) => {
	describe.each([
		['in clear text', {}],
		['encrypted', ENCRYPTED],
	])('as the sender to a hung topic, %s', (_, security) => {
		it('is never told of a message that was dropped, and can still use other topics', async () => {
			const { old, current, warnings } = await startPair(directory, security);
			const delivered = new Set<number>();
			const hang = new Promise(() => {});
			for (const topic of ['hung', 'other']) {
				current.subscribe(topic, (message) => {
					delivered.add(Number(message.text()));
					return topic === 'hung' ? hang : undefined;
				});
			}
			const topicOf = (i: number): string => (i % 100 === 99 ? 'other' : 'hung');
			const numbers = range(3_000);
			const publish = (i: number) => old.publish(topicOf(i), `${i}`);
			const receipts = [];
			// The second release itself drops what exceeds 1,024 messages in flight.
			for (const first of [0, 1_000, 2_000])
				receipts.push(...(await Promise.all(numbers.slice(first, first + 1_000).map(publish))));
			const lost = numbers.filter((i) => !delivered.has(i));
			expect(lost.length).toBeGreaterThan(0);
			expect(receipts.flatMap(({ told }, i) => (told !== 0 && !delivered.has(i) ? i : []))).toEqual([]);
			// Unacknowledged messages fill the second release's window, and those behind them expire unsent.
			if (commit !== SECOND_RELEASE.commit) expect(lost.filter((i) => topicOf(i) === 'other')).toEqual([]);
			expect(warnings).toContainEqual(expect.stringContaining('"hung"'));
			expect(await old.publish('other', '-1')).toEqual({ told: 1, of: 1 });
			expect(delivered).toContain(-1);
		});
	});
}, LATER_RELEASES);
