// One owner gets more requests than it can serve, with or without the manual's recipe, and then half of its capacity.

import { setTimeout } from 'node:timers/promises';
import { limited, ownTurn } from '../../../examples/recipes/overload.ts';
import { createMesh, type Mesh } from '../../../src/exports/mesh.ts';
import { addressOf, firstReport, nodeOptions, type OwnerCell, startRole } from './cell.ts';

export interface OwnerOutcome {
	/** The replies to the requests of the peak's second half, as a share of what the owner can serve in that time. */
	readonly timelyShare: number;
	/** From the end of the peak until the last request that failed was sent; undefined beyond `RECOVERY_LIMIT_MS`. */
	readonly recoveryMs: number | undefined;
}

export const WORK_MS = 100;
export const RECOVERY_LIMIT_MS = 150_000;
/** Calls a second, which is also the limit that the manual advises. */
const CAPACITY = 1_000 / WORK_MS;
const LOAD_AFTER_PEAK = 0.5;
/** The timeout of a request, and as long again in which none has failed. */
const CALM_MS = 10_000;
const WITH_TCP = { streams: true };

/** Prints its address. */
export async function runOwner({ work, hasLimit }: OwnerCell): Promise<void> {
	const mesh = await createMesh(nodeOptions('owner', [], WITH_TCP));
	const unchanging = new Int32Array(new SharedArrayBuffer(4));
	let connection = Promise.resolve();
	const wait = (): Promise<void> => (connection = connection.then(() => setTimeout(WORK_MS)));
	const block = (): void => void Atomics.wait(unchanging, 0, 0, WORK_MS);
	if (work === 'waits') mesh.handle('work', hasLimit ? limited(CAPACITY, wait) : wait);
	else mesh.handle('work', hasLimit ? limited(CAPACITY, () => ownTurn().then(block)) : block);
	console.log(JSON.stringify(addressOf(mesh)));
}

/** The callers run in this process. `script` must call `runRole`. */
export async function runOwnerCell(script: string, cell: OwnerCell): Promise<OwnerOutcome> {
	const owner = startRole(script, { role: 'owner', cell });
	const callers: Mesh[] = [];
	try {
		const seeds = [await firstReport<string>(owner)];
		while (callers.length < cell.callers)
			callers.push(await createMesh({ ...nodeOptions(`caller-${callers.length}`, seeds, WITH_TCP), weight: 0 }));
		await Promise.all(callers.map((mesh) => mesh.ready({ members: cell.callers + 1 })));
		return await measure(callers, cell);
	} finally {
		await Promise.all(callers.map((mesh) => mesh.close()));
		if (owner.child.connected) owner.child.disconnect();
		await owner.exited;
	}
}

async function measure(callers: readonly Mesh[], { load, seconds }: OwnerCell): Promise<OwnerOutcome> {
	const peakMs = 1_000 * seconds;
	const startedAt = performance.now();
	let timely = 0;
	let lastFailedAt = peakMs;
	// `at` is the planned time of a request, from the start of the peak.
	const request = async (mesh: Mesh, at: number): Promise<void> => {
		const isAnswered = await mesh.requestByKey(`${at}`, 'work').then(Boolean, () => false);
		if (!isAnswered) lastFailedAt = Math.max(lastFailedAt, at);
		else if (at >= peakMs / 2 && at < peakMs) timely++;
	};
	const hasRecovered = (at: number): boolean => at >= lastFailedAt + CALM_MS;
	let at = 0;
	for (let sent = 0; !hasRecovered(at) && at < peakMs + RECOVERY_LIMIT_MS + CALM_MS; sent++) {
		void request(callers[sent % callers.length]!, at);
		at += WORK_MS / (at < peakMs ? load : LOAD_AFTER_PEAK);
		await setTimeout(Math.max(0, startedAt + at - performance.now()));
	}
	return {
		timelyShare: timely / ((CAPACITY * seconds) / 2),
		recoveryMs: hasRecovered(at) ? lastFailedAt - peakMs : undefined,
	};
}
