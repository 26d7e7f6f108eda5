// What hand-over, leases and the coverage check share about the jobs of one group.

import type { JobStatus } from '../../status/index.ts';
import type { Instant, Member } from '../../swim/index.ts';
import type { Scope } from '../scope.ts';
import type { Job } from './job.ts';
import type { JobMessage } from './protocol.ts';

const LISTED_MAX = 20;

/** Why a job does not run. */
export interface Wait {
	readonly reason: NonNullable<JobStatus['reason']>;
	readonly detail: string;
}

export interface GroupContext {
	readonly scope: Scope;
	/** The name of this node. */
	readonly name: string;
	/** Names the group in warnings. */
	readonly label: string;
	/** Includes removed jobs until their runs have ended. */
	readonly jobs: ReadonlySet<Job>;
	readonly members: readonly Member[];
	/** The names of the members that this node can send job messages to, including its own. */
	readonly peers: ReadonlySet<string>;
	/** The round of the latest message. */
	readonly round: number;
	/** Sends to those that are peers. Resolves when all have acknowledged or lost the message. */
	send(to: Iterable<string>, type: JobMessage['type'], jobs: Iterable<Job>): Promise<void>;
	/** Requests a step no later than this. Each step must repeat its requests. */
	wakeAt(at: Instant): void;
}

/** Collects jobs by recipient, to send one message to each. */
export class Batches extends Map<string, Job[]> {
	add(name: string, job: Job): void {
		const jobs = this.get(name) ?? [];
		jobs.push(job);
		this.set(name, jobs);
	}

	send(context: GroupContext, type: JobMessage['type']): void {
		for (const [name, jobs] of this) void context.send([name], type, jobs);
	}
}

export function listText(items: readonly string[]): string {
	const more = items.length - LISTED_MAX;
	return items.slice(0, LISTED_MAX).join(', ') + (more > 0 ? ` and ${more} more` : '');
}

export function jobsText(jobs: readonly Job[]): string {
	return `the ${jobs.length === 1 ? 'job' : 'jobs'} ${listText(jobs.map(({ label }) => label))}`;
}
