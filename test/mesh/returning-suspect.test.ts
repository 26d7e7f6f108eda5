// A member that returns as a suspect is in `mesh.members`, so `join` reports it.

import { expect, it } from 'vitest';
import { runCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';

it.each([
	['dies', ['dead', 'join', 'suspect', 'dead']],
	['refutes', ['dead', 'join', 'suspect', 'alive']],
])('a dead member that is heard of as a suspect joins once, and then %s', (end, expected) =>
	runCluster({}, async (cluster) => {
		const [a, , , , x] = await startNodes(cluster, ['a', 'b', 'c', 'd', 'x']);
		cluster.partition(['a', 'b'], ['c', 'd', 'x']);
		await cluster.until(() => a.member('x')?.state === 'suspect');
		const events: string[] = [];
		for (const type of ['join', 'suspect', 'alive', 'dead'] as const)
			a.on(type, ({ name }) => name === 'x' && events.push(type));
		await cluster.until(() => a.members.length === 2);
		await x.setTags({ version: '2' });
		await cluster.sleep(1_000);
		cluster.pause('x');
		await cluster.sleep(1_000);
		cluster.heal();
		await cluster.until(() => a.member('x')?.state === 'suspect');
		if (end === 'refutes') cluster.resume('x');
		await cluster.until(() => a.member('x')?.state !== 'suspect');
		expect(events).toEqual(expected);
	}),
);
