// The tags that a member sets just before it leaves arrive before its leave.

import { expect, it } from 'vitest';
import { runCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';

it.each([
	['in the packet of the leave', 1],
	['if that packet is too full for them', 120],
])('the last tags arrive %s', (_, nameLength) =>
	runCluster({}, async (cluster) => {
		const options = { packetBytes: 1_100, streams: false };
		const [leaving, other] = await startNodes(cluster, ['a'.repeat(nameLength), 'b'.repeat(nameLength)], options);
		const last = 'x'.repeat(480);
		const seen: unknown[] = [];
		other.on('update', ({ tags }) => seen.push(['update', tags.last]));
		other.on('leave', ({ tags }) => seen.push(['leave', tags.last]));
		await Promise.all([leaving.setTags({ last }), leaving.leave()]);
		expect(seen).toEqual([
			['update', last],
			['leave', last],
		]);
	}),
);
