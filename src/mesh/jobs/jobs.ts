// All jobs of one node: registers them by group, and responds to the job messages of other members.

import type { Placement } from '../../ring/index.ts';
import type { JobStatus } from '../../status/index.ts';
import type { Instant, Member, Memberlist, MeshEvent } from '../../swim/index.ts';
import type { Channel } from '../channels/channel.ts';
import type { JobArguments } from '../group.ts';
import type { ReadinessWatch } from '../readiness.ts';
import type { Scope } from '../scope.ts';
import { checkJob } from './check-job.ts';
import { SETTLE_MS } from './hand-over.ts';
import { Job } from './job.ts';
import { JobGroup, type JobHost } from './job-group.ts';
import { decodeJobMessage, encodeJobMessage, groupId, IDS_MAX, type JobMessage, jobId } from './protocol.ts';
import { Voter } from './voter.ts';

/** After a stall, a node learns within this time that it was suspected or declared dead. */
const ACCUSATION_MS = 5_000;

export interface JobsParts {
	readonly scope: Scope;
	readonly machine: Pick<Memberlist, 'self' | 'config'>;
	readonly readiness: ReadinessWatch;
	/** Resolves when all recipients have acknowledged or lost the message. */
	send(to: readonly (string | Channel)[], body: Uint8Array): Promise<void>;
}

export class Jobs implements JobHost {
	readonly scope: Scope;
	round = 0;
	readonly #parts: JobsParts;
	readonly #voter: Voter;
	readonly #groups = new Map<string, JobGroup>();
	#hasHadJobs = false;
	/** The end of the last stall that was long enough for a successor to start. */
	#wokeAt: Instant = Number.NEGATIVE_INFINITY;
	#mayBeOvertaken = false;

	constructor(parts: JobsParts) {
		this.#parts = parts;
		this.scope = parts.scope;
		this.#voter = new Voter(parts.scope.runtime.clock.now(), () => this.self.tags);
	}

	get self(): Member {
		return this.#parts.machine.self;
	}

	get mayRun(): boolean {
		return this.#parts.readiness.hasJoined;
	}

	/** Undefined until the first job is added. */
	get status(): readonly JobStatus[] | undefined {
		return this.#hasHadJobs ? [...this.#groups.values()].flatMap(({ status }) => status) : undefined;
	}

	/** Implements `Group.own`. */
	add(placement: Placement, ...[key, run, options = {}]: JobArguments): () => void {
		const { tags, ring } = placement;
		checkJob(run, options, this.self);
		const owner = ring.owner(key);
		const { quorum, retry } = options;
		const group = this.#groups.get(groupId(tags)) ?? new JobGroup(this, placement);
		if (quorum && group.jobs.size >= IDS_MAX)
			throw new RangeError(`quorum: ${group.label} already has ${IDS_MAX} jobs; let one job handle several keys`);
		const job = new Job(this.scope, jobId(tags, key), { key, run, quorum, retry });
		job.owner = owner;
		this.#hasHadJobs = true;
		this.#groups.set(groupId(tags), group);
		group.add(job);
		// A rolling restart that waits for readiness then takes away only one vote at a time.
		const votesFrom = quorum && this.#voter.votesFrom(tags);
		if (votesFrom) this.#parts.readiness.delay(votesFrom, 'This node cannot vote for jobs yet.');
		return () => group.remove(job);
	}

	drop(group: JobGroup): void {
		const id = groupId(group.tags);
		if (this.#groups.get(id) === group) this.#groups.delete(id);
	}

	/** Called during a step of the state machine, so it runs no application code. */
	note(event: MeshEvent): void {
		const { name, suspicionTimeoutMs } = this.#parts.machine.config;
		if (event.type === 'update' && event.member.name === name)
			this.#voter.noteTags(event.at, event.previous.tags, event.member.tags);
		if (this.#groups.size === 0) return;
		const longStallMs = suspicionTimeoutMs === 'auto' ? SETTLE_MS : suspicionTimeoutMs;
		if (event.type === 'stall' && event.lateMs >= longStallMs) this.#wokeAt = event.at;
		// The successor cannot report its run if it is an older node, or has crashed since.
		if (event.type === 'refuted' && event.at - this.#wokeAt < ACCUSATION_MS) {
			this.#mayBeOvertaken = true;
			this.#wokeAt = Number.NEGATIVE_INFINITY;
		}
		for (const group of this.#groups.values()) group.note(event);
	}

	/** Starts and aborts jobs; called whenever keys may have moved. */
	update(): void {
		const mayBeOvertaken = this.#mayBeOvertaken;
		this.#mayBeOvertaken = false;
		for (const group of this.#groups.values()) {
			if (mayBeOvertaken) for (const job of group.jobs) if (!job.quorum) job.release();
			group.step();
		}
	}

	send(to: readonly (string | Channel)[], message: JobMessage): Promise<void> {
		return this.#parts.send(to, encodeJobMessage(message));
	}

	/** Ignores an invalid message. */
	receive(from: Channel, body: Uint8Array): void {
		const message = decodeJobMessage(body);
		if (message === undefined) return;
		const now = this.scope.runtime.clock.now();
		const group = this.#groups.get(groupId(message.group));
		const respond = (type: JobMessage['type'], ids: readonly string[]): void =>
			void this.send([from], { ...message, type, ids });
		switch (message.type) {
			case 'claim':
				respond('granted', this.#voter.vote(now, from, message));
				break;
			case 'check':
				respond('idle', group?.handOver.check(from.name, message.ids) ?? message.ids);
				break;
			case 'find':
				// A node that is starting or leaving is not expected to have its jobs.
				if (this.mayRun) respond('missing', unregistered(group, message.ids));
				break;
			case 'granted':
				group?.leases.granted(now, from.name, message);
				break;
			case 'missing':
				group?.coverage.missing(now, message);
				break;
			default:
				group?.handOver.receive(now, from.name, message);
		}
	}
}

function unregistered(group: JobGroup | undefined, ids: readonly string[]): string[] {
	const missing = new Set(ids);
	for (const { id, isRemoved } of group?.jobs ?? []) if (!isRemoved) missing.delete(id);
	return [...missing];
}
