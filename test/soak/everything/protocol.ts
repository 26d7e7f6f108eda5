// The workload of the soak, and the lines that its processes exchange with the controller.

import type { JobStatus, Mesh, MeshOptions } from '../../../src/exports/mesh.ts';
import type { Usage } from './usage.ts';

export const WORKER = { role: 'worker' } as const;
export const WORKERS = 5;
/** The name of the agent. */
export const AGENT = 'agent';
/** For the workers, the API process, the agent and the guests. */
export const HOSTS = WORKERS + 3;
/** Short-lived members per round of guests. Each has a new name. */
export const GUESTS = 3;

export type Sizes = Mesh['status']['sizes'];

export const JOBS = Array.from({ length: 12 }, (_, i) => ({
	key: `job-${i}`,
	quorum: i < 8 ? 3 : undefined,
	endsMs: i % 2 === 0 ? 0 : 1_500,
}));

export interface ServiceOptions extends MeshOptions {
	/** Unique in the run, such as `w1#7`. */
	readonly id: string;
	/** In hexadecimal. */
	readonly key: string;
}

/** Each is answered with a snapshot. */
export type Command = { type: 'snapshot' } | { type: 'measure' } | { type: 'add' | 'use' | 'remove'; key: string };

export interface Snapshot {
	readonly isReady: boolean;
	readonly alive: number;
	/** For the key of each job. */
	readonly replicas: readonly (readonly string[])[];
	readonly jobs: readonly JobStatus[];
	/** Only in the response to `measure`. */
	readonly usage?: Usage & Sizes;
}

export type Report =
	| { type: 'start' | 'step' | 'end'; job: string; at: number }
	| { type: 'received'; message: string }
	| { type: 'acknowledged'; message: string; by: number }
	| { type: 'restart'; name: string }
	| { type: 'warning'; code: string; text: string }
	| { type: 'violation'; text: string }
	| ({ type: 'snapshot' } & Snapshot);

/** Milliseconds of the monotonic clock that all processes of a host share. */
export function now(): number {
	return Number(process.hrtime.bigint()) / 1e6;
}
