// A barrier waits until the checks and copies that the other holders have in flight have arrived.
// That takes milliseconds if the holders are idle, and several turns of their event loops if they are busy.

import type { Host } from './host.ts';
import { copyTopic, encodeCopy } from './protocol.ts';

/**
 * One round each for a holder to learn of a change, for the checks that it has sent until then to arrive, and for their
 * copies to arrive.
 */
const ROUNDS = 3;
/** Below this delay, one round is enough. More would only cost time and memory. */
const IDLE_DELAY_MS = 5;
const EMPTY_COPY = encodeCopy({ keys: [], isMoving: false }, 0);

/** Resolves when each member has replied to a few requests in a row, or has failed once. */
export async function awaitBarrier(
	host: Host,
	name: string,
	members: readonly string[],
	timeoutMs: number,
): Promise<void> {
	const { mesh, scope, delay } = host;
	const present = new Set(members.filter((member) => member !== mesh.name));
	const call = async (member: string): Promise<void> => {
		const sentAt = scope.runtime.clock.now();
		try {
			await mesh.request(member, copyTopic(name), EMPTY_COPY, { timeoutMs });
			delay.note(scope.runtime.clock.now() - sentAt);
		} catch {
			present.delete(member);
		}
	};
	for (let round = 0; round < ROUNDS; round++) {
		await Promise.all([...present].map(call));
		if (delay.ms < IDLE_DELAY_MS) return;
	}
}
