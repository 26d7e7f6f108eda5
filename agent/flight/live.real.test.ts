// MeshLive: a snapshot followed by deltas, and heartbeats while nothing changes.

import { afterEach, describe, expect, it } from 'vitest';
import type { LiveDocument } from '../../src/serve/actions/index.ts';
import { fold, type LiveSnapshot } from '../../src/status/index.ts';
import { closeAll, serveFlight } from '../../test/support/flight-server.ts';
import { followAction } from '../../test/support/follow-action.ts';
import { testMember, testSource } from '../../test/support/status-source.ts';

afterEach(closeAll);

describe('MeshLive', () => {
	it('sends a snapshot, then deltas that keep it up to date', async () => {
		const source = testSource([testMember('a'), testMember('b')]);
		const { address } = await serveFlight({ source });
		const stop = new AbortController();
		const options = { timeoutMs: 20_000, signal: stop.signal };
		let snapshot: LiveSnapshot | undefined;
		let documents = 0;
		for await (const answer of followAction(address, 'MeshLive', undefined, options)) {
			const document = answer as LiveDocument;
			documents++;
			if ('snapshot' in document) {
				snapshot = document.snapshot;
				expect(snapshot.node).toMatchObject({ name: 'a', cluster: 'prod', version: '0.9.0', origin: 'live', keys: 2 });
				expect(snapshot.members.map(({ ID, Status }) => [ID, Status])).toEqual([
					['a', 0],
					['b', 0],
				]);
				source.members = [testMember('a'), testMember('b', { state: 'suspect' })];
				source.emit({ seq: 7, at: source.clock, type: 'stall', lateMs: 900 });
			} else if ('delta' in document) {
				snapshot = fold(snapshot as LiveSnapshot, document.delta);
				if (snapshot.members[1]?.Status === 1 && snapshot.seq === 7) stop.abort();
			}
		}
		expect(documents).toBeGreaterThanOrEqual(2);
		expect(snapshot?.mesh.counts).toEqual({ alive: 1, suspect: 1, dead: 0, left: 0 });
		expect(snapshot?.events.at(-1)).toMatchObject({ seq: 7, type: 'stall' });
	});

	it('rejects a request body', async () => {
		const { address } = await serveFlight();
		const answers = followAction(address, 'MeshLive', { since: 1 }, { timeoutMs: 20_000 });
		await expect(answers.next()).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
	});
});
