// Calls of the Socket.IO adapter while a member has not replied to the server lookup.

import { expect, it, vi } from 'vitest';
import { MeshError } from '../../src/mesh/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';
import { chatOn } from '../support/socket-io/chats.ts';
import { namesOf } from '../support/socket-io/packages.ts';

const QUIET = { onWarning: () => undefined };

it('a call goes on without a member that has no server and misses the first lookup', () =>
	runCluster(QUIET, async (cluster) => {
		const [a] = await startNodes(cluster, ['a', 'plain'], { suspicionTimeoutMs: 60_000 });
		cluster.pause('plain');
		const { io } = await chatOn(a);
		const sockets = io.timeout(20_000).fetchSockets();
		await cluster.sleep(6_000);
		cluster.resume('plain');
		expect(namesOf(await sockets)).toEqual(['a']);
	}));

it('a call goes on if its own lookup fails while a greeting is due', () =>
	runCluster(QUIET, async (cluster) => {
		const [a] = await startNodes(cluster, ['a', 'plain']);
		const request = vi.spyOn(a, 'request').mockRejectedValueOnce(new MeshError('MESH_BUSY'));
		const { io } = await chatOn(a);
		await cluster.sleep(50);
		request.mockImplementationOnce(() => cluster.sleep(200).then(() => Promise.reject(new MeshError('MESH_BUSY'))));
		expect(namesOf(await io.fetchSockets())).toEqual(['a']);
	}));
