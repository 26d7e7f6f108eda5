// Changing tags as the background of a third of all histories: each process reports its load in a tag.

import { randomBelow, seededRandom, utf8, xxHash32 } from '../../src/base/index.ts';
import type { Instance, NodeWorld } from './world.ts';

/** Changes per second in the whole cluster. The highest is the limit of the guarantees, and is expensive to simulate. */
const TOTAL_RATES = [3, 6, 20, 60];
const MEMBER_RATE_MAX = 10;

/** The tag changes per second in the histories of this seed. It is hashed, because searches use its remainders. */
export function tagRateOf(seed: number): number {
	return TOTAL_RATES[xxHash32(utf8(`${seed}`)) % (3 * TOTAL_RATES.length)] ?? 0;
}

/** Changes the tag `cpu` until the process ends. Its values repeat, as real ones do. */
export async function reportLoad(world: NodeWorld, { id, mesh, process }: Instance, seed: number): Promise<void> {
	// These random numbers are separate, so that the background does not change what a history draws.
	const random = seededRandom(xxHash32(utf8(id), seed));
	for (;;) {
		const perSecond = Math.min(MEMBER_RATE_MAX, tagRateOf(seed) / world.running.length);
		const meanMs = Math.ceil(1_000 / perSecond);
		await process.sleep(meanMs / 2 + randomBelow(random, meanMs));
		if (!process.isListening) return;
		await mesh.setTags({ ...mesh.self.tags, cpu: `${randomBelow(random, 100)}` }).catch((error) => {
			// A node rejects the call while it leaves.
			if (error.code !== 'MESH_STOPPED') throw error;
		});
	}
}
