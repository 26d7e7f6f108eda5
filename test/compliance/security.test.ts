// Allow lists and key rotation on real sockets.

import { describe, expect, it } from 'vitest';
import { createMesh, type Mesh, type MeshOptions } from '../../src/mesh/index.ts';
import { rotateUnderTraffic } from '../support/key-rotation.ts';
import { agree, at, log, start } from '../support/mesh.ts';
import { until } from '../support/until.ts';

/** Long timeouts, so that a loaded machine causes no suspicions. */
const PATIENT: MeshOptions = {
	protocolPeriodMs: 500,
	ackTimeoutMs: 250,
	suspicionTimeoutMs: 20_000,
	gossipIntervalMs: 50,
};

describe('an allow list', () => {
	const LIST: MeshOptions = { ...PATIENT, allowCidrs: ['127.0.0.1/32', '::1'], allowNames: ['longbow-*'] };
	const joins = (mesh: Mesh, peer: Mesh): Promise<unknown> => mesh.join([at(peer)]);

	it.each([true, false])(
		'keeps out addresses and names that are not on it (streams: %s)',
		async (streams) => {
			const first = await start('longbow-0', { ...LIST, streams });
			const second = await start('longbow-1', { ...LIST, streams, seeds: [at(first)] });
			await agree([first, second], 'longbow-0 longbow-1');
			const events = [first, second].map(log);

			const outside = await start('longbow-2', { ...PATIENT, streams, bindHost: '127.0.0.2' });
			await expect(joins(outside, first)).rejects.toMatchObject({ code: 'MESH_JOIN_FAILED' });
			const unlisted = await start('unlisted', { ...PATIENT, streams });
			// Its pings are answered, but it is not admitted.
			await joins(unlisted, first).catch((error: unknown) => expect(error).toMatchObject({ code: 'MESH_JOIN_FAILED' }));
			const refused = (mesh: Mesh, code: 'address-not-allowed' | 'name-not-allowed'): number =>
				mesh.status.counters.rejected[code] ?? 0;
			await until('the name to be refused', () => refused(first, 'name-not-allowed') > 0);
			expect(refused(first, 'address-not-allowed')).toBeGreaterThan(0);
			await expect(joins(first, outside)).rejects.toThrow('not in the allow list');

			const third = await start('longbow-3', { ...LIST, streams, seeds: [at(first)] });
			await agree([first, second, third], 'longbow-0 longbow-1 longbow-3');
			for (const mesh of [first, second, third])
				expect(mesh.member('unlisted') ?? mesh.member('longbow-2')).toBeUndefined();
			expect(events.flat().filter((event) => event.type === 'state' && event.to !== 'alive')).toEqual([]);
		},
		40_000,
	);

	it('fails at start if it is invalid or excludes the node itself', async () => {
		const options = { bindHost: '127.0.0.1', port: 0 };
		await expect(createMesh({ ...options, name: 'a', allowCidrs: ['10.0.0.0/8'] })).rejects.toMatchObject({
			code: 'MESH_NOT_ALLOWED',
			message: expect.stringMatching(
				/^127\.0\.0\.1:\d+ is the address to advertise, but the allow list does not contain it: 10\.0\.0\.0\/8$/,
			),
		});
		const name = 'allowNames: longbow-* does not allow this node\'s own name, "a"';
		await expect(createMesh({ ...options, name: 'a', allowNames: ['longbow-*'] })).rejects.toThrow(
			new RangeError(name),
		);
		const wrong = 'allowCidrs: "10.0.0.0/40" is not a network such as 10.0.0.0/8 or fd00::/8';
		await expect(createMesh({ ...options, allowCidrs: ['10.0.0.0/40'] })).rejects.toThrow(new RangeError(wrong));
	});
});

it('a key rotation under traffic loses nothing and keeps the links open', async () => {
	const [key, nextKey] = [new Uint8Array(16).fill(1), new Uint8Array(32).fill(2)];
	const first = await start('a', { ...PATIENT, keys: [key] });
	const meshes = [first];
	for (const name of ['b', 'c']) meshes.push(await start(name, { ...PATIENT, keys: [key], seeds: [at(first)] }));
	await agree(meshes, 'a b c');
	await rotateUnderTraffic(meshes, key, nextKey);
});
