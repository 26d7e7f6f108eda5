// Replaces the key of real or simulated nodes while all of them send, and checks that nobody notices.

import { expect } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';

/** Needs two packets, so the first message opens a link. */
const PADDED_BYTES = 2_000;

export async function rotateUnderTraffic(meshes: readonly Mesh[], from: Uint8Array, to: Uint8Array): Promise<void> {
	const pairs = meshes.flatMap((mesh) =>
		meshes.filter((other) => other !== mesh).map((other) => [mesh, other] as const),
	);
	const received = new Map(pairs.map(([sender, receiver]) => [`${sender.name} ${receiver.name}`, [] as number[]]));
	for (const mesh of meshes) {
		mesh.subscribe('number', (message) => received.get(`${message.from} ${mesh.name}`)!.push(Number(message.text())));
		mesh.handle('echo', ({ bytes }) => bytes);
	}
	let sent = 0;
	/** `change` runs when the first reply arrives, and others are in flight. */
	const round = async (change?: () => void): Promise<void> => {
		const text = `${sent++}`.padEnd(PADDED_BYTES);
		const receipts = Promise.all(pairs.map(([sender, { name }]) => sender.send(name, 'number', text)));
		const replies = pairs.map(([sender, { name }]) => sender.request(name, 'echo', text, { timeoutMs: 30_000 }));
		await Promise.race(replies);
		change?.();
		expect((await Promise.all(replies)).map((reply) => reply.text())).toEqual(pairs.map(() => text));
		expect(await receipts).toEqual(pairs.map(() => ({ told: 1, of: 1 })));
	};

	for (let i = 0; i < 10; i++) await round();
	for (const [step, key] of [
		['add', to],
		['use', to],
		['remove', from],
	] as const) {
		for (const mesh of meshes) await round(() => mesh.keyring![step](key));
		// What was encrypted before a step must arrive before the next.
		for (let i = 0; i < 3; i++) await round();
	}

	for (const numbers of received.values()) expect(numbers).toEqual(Array.from({ length: sent }, (_, i) => i));
	for (const { status, keyring } of meshes) {
		expect(keyring!.keys).toEqual([to]);
		// A frame that cannot be decrypted closes its link, and is counted.
		expect(status.counters.rejected['cannot-decrypt']).toBeUndefined();
		expect(status.sizes.links).toBeGreaterThanOrEqual(meshes.length - 1);
	}
}
