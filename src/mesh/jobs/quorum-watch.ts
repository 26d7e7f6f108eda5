// Warns of groups in which a quorum guarantees nothing, and of members that cannot take part.

import type { Instant } from '../../swim/index.ts';
import { startIncarnation } from '../runtime/clock.ts';
import { type GroupContext, majorityOf } from './context.ts';
import { NEVER } from './protocol.ts';
import { jobsText, namesText, type Report } from './reports.ts';
import type { Task } from './task.ts';

/** A group that is too large for this long, without losing a member, is not in a rolling update. */
const SURGE_MS = 60_000;

export class QuorumWatch {
	readonly #context: GroupContext;
	#names: readonly string[] = [];
	/** The members when the group was last small enough. */
	#namesBefore: readonly string[] = [];
	#wasOutgrown = false;
	/** Undefined while the group is small enough; infinite once its size was reported. */
	#outgrownSince: Instant | undefined;
	readonly #reported = new Set<string>();

	constructor(context: GroupContext) {
		this.#context = context;
	}

	/** `voted` are the tasks that have a quorum. Returns when to call it again. */
	survey(now: Instant, voted: readonly Task[], schedules: readonly Task[]): Instant {
		this.#warnOfOutsiders(voted, {
			code: 'MESH_QUORUM_UNSAFE',
			before: 'cannot vote, and may run',
			after: ' without a quorum',
		});
		this.#warnOfOutsiders(schedules, {
			code: 'MESH_SCHEDULE_UNSUPPORTED',
			before: 'cannot run or record the due times of',
			after: ', so the other members do',
		});
		return this.#warnOfSize(now, voted);
	}

	/** Members without channels, such as Serf agents, take no part. */
	#warnOfOutsiders(jobs: readonly Task[], { code, before, after }: Report): void {
		const { members, peers, scope } = this.#context;
		if (jobs.length === 0 || peers.size === members.length) this.#reported.delete(code);
		else if (!this.#reported.has(code)) {
			this.#reported.add(code);
			const others = namesText(members.map(({ name }) => name).filter((name) => !peers.has(name)));
			scope.warn(code, `${others} ${before} ${jobsText(jobs)}${after}; use a group without these members`);
		}
	}

	/**
	 * A rolling update with a surge exceeds the size once for each member. One old member reports the first time, and
	 * the others only an excess that lasts.
	 */
	#warnOfSize(now: Instant, jobs: readonly Task[]): Instant {
		const { members, label, name, scope } = this.#context;
		const names = new Set(members.map((member) => member.name));
		const isMemberGone = this.#names.some((each) => !names.has(each));
		this.#names = [...names];
		const outgrown = jobs.filter(({ quorum }) => members.length >= 2 * quorum!);
		if (!outgrown[0]) {
			this.#outgrownSince = undefined;
			this.#namesBefore = this.#names;
			return NEVER;
		}
		if (this.#outgrownSince !== NEVER && isMemberGone) this.#outgrownSince = now;
		this.#outgrownSince ??= now;
		const isFirst = !this.#wasOutgrown && this.#firstToWarn(now) === name;
		this.#wasOutgrown = true;
		if (!isFirst && now < this.#outgrownSince + SURGE_MS) return this.#outgrownSince + SURGE_MS;
		this.#outgrownSince = NEVER;
		const safe = majorityOf(members);
		scope.warn(
			'MESH_QUORUM_UNSAFE',
			`a partition can run ${jobsText(outgrown)} twice: quorum ${outgrown[0].quorum} is not a majority of the ${members.length} members of ${label}; use a quorum of at least ${safe}, or update without a surge`,
		);
		return NEVER;
	}

	/**
	 * The oldest member, because the first incarnation of a process is its start time. If tag changes have raised an
	 * incarnation beyond the clock, the first name among those that were there before the excess.
	 */
	#firstToWarn(now: Instant): string | undefined {
		const { members, scope } = this.#context;
		const latest = startIncarnation(scope.runtime.clock.wallMs(now));
		if (members.some(({ incarnation }) => incarnation > latest))
			return this.#namesBefore.filter((name) => this.#names.includes(name)).sort()[0];
		return members.reduce((a, b) => (b.incarnation < a.incarnation ? b : a)).name;
	}
}
