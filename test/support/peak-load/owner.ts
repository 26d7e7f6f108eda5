// One owner gets more requests than it can serve, and then half of its capacity.

import { setTimeout } from 'node:timers/promises';
import { createMesh, type Mesh, type MeshError } from '../../../src/exports/mesh.ts';
import type { Pool } from '../../manual/postgres.ts';
import { testPackage } from '../test-packages.ts';
import { addressOf, firstReport, nodeOptions, type OwnerCell, startRole } from './cell.ts';

export interface OwnerOutcome {
	/**
	 * The share of the owner's time that has gone into timely replies: in the second half of the peak, or for a pool in
	 * all of its `seconds`.
	 */
	readonly timelyShare: number;
	/** From the start of the peak until that share is measured. */
	readonly measuredFromMs: number;
	/** From the end of the peak until the last request that failed was sent; undefined beyond `RECOVERY_LIMIT_MS`. */
	readonly recoveryMs: number | undefined;
	/** Of the errors, sorted. */
	readonly codes: readonly string[];
}

interface Pg {
	readonly Pool: new (options: object) => { connect(): Promise<Pick<Pool, 'query'> & { release(): void }> };
}

/** The owner finishes one call in this time. */
export const CALL_MS = 50;
export const POOL_SIZE = 2;
export const RECOVERY_LIMIT_MS = 150_000;
const LOAD_AFTER_PEAK = 0.5;
const WITH_TCP = { streams: true };

/** Prints its address. Each reply says how much of the owner's time it has taken. */
export async function runOwner({ work, database }: OwnerCell): Promise<void> {
	const mesh = await createMesh(nodeOptions('owner', [], WITH_TCP));
	if (work === 'pool') mesh.handle('work', queryOf(database));
	else mesh.handle('work', work === 'blocks' ? block : () => setTimeout(2).then(block));
	console.log(JSON.stringify(addressOf(mesh)));
}

/** Uses no CPU time, so that many owners can share two cores. */
function block(): number {
	const startedAt = performance.now();
	Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, CALL_MS);
	return performance.now() - startedAt;
}

function queryOf(database: OwnerCell['database']): () => Promise<number> {
	Object.assign(process.env, database);
	const pool = new (testPackage<Pg>('pg').Pool)({ max: POOL_SIZE });
	return async () => {
		const connection = await pool.connect();
		const startedAt = performance.now();
		await connection.query(`select pg_sleep(${(POOL_SIZE * CALL_MS) / 1_000})`);
		connection.release();
		return (performance.now() - startedAt) / POOL_SIZE;
	};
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

async function measure(callers: readonly Mesh[], { work, load, seconds, timeoutMs }: OwnerCell): Promise<OwnerOutcome> {
	const startedAt = performance.now();
	const measuredMs = 1_000 * (work === 'pool' ? seconds : seconds / 2);
	// That of a pool is known at the first timeout.
	let fromMs = work === 'pool' ? RECOVERY_LIMIT_MS : measuredMs;
	let [sent, replies, workMs, timelyMs, lastFailedAt] = [0, 0, 0, 0, 0];
	const codes = new Set<string>();
	// `at` is the planned time of a request, from the start of the peak.
	const request = async (mesh: Mesh, at: number): Promise<void> => {
		try {
			const reply = await mesh.requestByKey(`${at}`, 'work', undefined, { timeoutMs });
			const sinceMs = performance.now() - startedAt - fromMs;
			const ms = reply.json() as number;
			replies++;
			workMs += ms;
			if (sinceMs >= 0 && sinceMs < measuredMs) timelyMs += ms;
		} catch (error) {
			if (work === 'pool' && codes.size === 0) fromMs = (sent * workMs) / replies;
			codes.add((error as MeshError).code);
			lastFailedAt = Math.max(lastFailedAt, at);
		}
	};
	const endMs = (): number => fromMs + measuredMs;
	// The timeout of a request, and as long again in which none has failed.
	const hasRecovered = (at: number): boolean => at >= Math.max(endMs(), lastFailedAt) + 2 * timeoutMs;
	let at = 0;
	while (!hasRecovered(at) && at < endMs() + RECOVERY_LIMIT_MS) {
		void request(callers[sent++ % callers.length]!, at);
		at += CALL_MS / (at < endMs() ? load : LOAD_AFTER_PEAK);
		// A timer for each request would lower the load whenever this process is late.
		const earlyMs = startedAt + at - performance.now();
		if (earlyMs > 0) await setTimeout(earlyMs);
	}
	return {
		timelyShare: timelyMs / measuredMs,
		measuredFromMs: fromMs,
		recoveryMs: hasRecovered(at) ? Math.max(0, lastFailedAt - endMs()) : undefined,
		codes: [...codes].sort(),
	};
}
