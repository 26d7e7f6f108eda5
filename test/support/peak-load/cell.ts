// Runs one cell of the peak-load table: real members around one or two busy ones.

import type { Mesh, MeshOptions } from '../../../src/exports/mesh.ts';
import { Running } from '../running.ts';

export interface Cell {
	/** The size of the cluster when the load begins, including the busy members. */
	readonly members: number;
	/** With this, two seeds are busy instead of one member, and the cluster grows to this size at once. */
	readonly growsTo?: number;
	/** A busy member blocks for `turnMs` in each turn, or serves HTTP requests of 1 ms on so many connections. */
	readonly load: { readonly turnMs: number } | { readonly connections: number };
	readonly streams: boolean;
	/** Of the busy members. */
	readonly udpSockets: number;
	/** For how long the idle members send requests to the busy ones. */
	readonly seconds: number;
}

export interface Outcome {
	readonly medianTurnMs: number;
	/** A death that several members see counts once. */
	readonly falseDeaths: number;
	readonly requests: number;
	readonly failed: number;
	/** Whether every idle member is ready and lists all members at the end. */
	readonly isComplete: boolean;
}

export interface OwnerCell {
	/** The handler blocks the process at once, computes after an `await`, or queries PostgreSQL through a pool. */
	readonly work: 'blocks' | 'computes' | 'pool';
	/** The variables of the database, for `pool`. */
	readonly database?: Readonly<Record<string, string>> | undefined;
	readonly timeoutMs: number;
	/** The requests of the peak, as a multiple of the owner's capacity. */
	readonly load: number;
	readonly callers: number;
	/** The length of the peak. For a pool, it counts from the end of the calls that began before the first timeout. */
	readonly seconds: number;
}

export type Role =
	| { readonly role: 'owner'; readonly cell: OwnerCell }
	| { readonly role: 'cluster'; readonly cell: Cell }
	| { readonly role: 'busy'; readonly cell: Cell; readonly name: string; readonly seeds: readonly string[] }
	| { readonly role: 'clients'; readonly port: number; readonly connections: number };

export const ROLE_VARIABLE = 'LONGBOW_PEAK_LOAD_ROLE';
export const HOST = '127.0.0.1';

/** `script` must call `runRole`. The process ends with this one. */
export function startRole(script: string, role: Role): Running {
	const env = { ...process.env, [ROLE_VARIABLE]: JSON.stringify(role) };
	return new Running(process.execPath, [script], { title: role.role, env, ipc: true });
}

/** Resolves to the first line that the process prints, which is JSON. */
export async function firstReport<Report>(running: Running, withinMs?: number): Promise<Report> {
	const isComplete = (): boolean => running.stdout.includes('\n');
	await running.until('the process reports', isComplete, withinMs);
	return JSON.parse(running.stdout.split('\n')[0]!);
}

export function nodeOptions(name: string, seeds: readonly string[], { streams }: Pick<Cell, 'streams'>): MeshOptions {
	return { name, seeds, streams, bindHost: HOST, port: 0, onWarning: () => undefined };
}

export function addressOf({ address }: Mesh): string {
	return `${address.host}:${address.port}`;
}

export async function runCell(script: string, cell: Cell): Promise<Outcome> {
	const cluster = startRole(script, { role: 'cluster', cell });
	try {
		return await firstReport<Outcome>(cluster, 1_000 * cell.seconds + 120_000);
	} finally {
		// It ends its own child processes when it exits.
		if (cluster.child.connected) cluster.child.disconnect();
		await cluster.exited;
	}
}
