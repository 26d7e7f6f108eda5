// The group of node `a`, for unit tests of the rules of jobs. The test passes the time and the responses of the members.

import type { GroupContext } from '../../src/mesh/jobs/context.ts';
import { FailureLog } from '../../src/mesh/jobs/failure-log.ts';
import { Job } from '../../src/mesh/jobs/job.ts';
import type { JobMessage } from '../../src/mesh/jobs/protocol.ts';
import { RecentIds } from '../../src/mesh/jobs/recent-ids.ts';
import { CallQueue } from '../../src/mesh/runtime/call-queue.ts';
import { createHashRing } from '../../src/ring/index.ts';
import { testScope } from './scope.ts';
import { testMember } from './status-source.ts';

interface TestGroup {
	readonly context: GroupContext;
	/** Node `a` has held its key since the time 0, and has not started it. */
	readonly job: Job;
	/** A response to the latest message of `a`, with the id of the job. */
	response(type: JobMessage['type']): JobMessage;
}

export function testGroup(others: readonly string[], quorum?: number): TestGroup {
	const ignore = (): undefined => undefined;
	const scope = testScope();
	const peers = new Set(['a', ...others]);
	const members = [...peers].map((name) => testMember(name));
	const held = new Set<Job>();
	let round = 0;
	const context: GroupContext = {
		scope,
		starts: new CallQueue(scope),
		failureLog: new FailureLog(scope),
		handedOver: new RecentIds(),
		stopped: new RecentIds(),
		name: 'a',
		label: 'the cluster',
		mayRun: true,
		isHeld: false,
		isOutOfReach: () => false,
		isDraining: false,
		tags: {},
		held,
		ring: createHashRing(),
		members,
		peers,
		audience: peers,
		get round() {
			return round;
		},
		member: (name) => members.find((member) => member.name === name),
		send: async () => void round++,
		wakeAt: ignore,
		tasksOf: () => [...held],
		surveySoon: ignore,
		update: ignore,
		track: ignore,
		report: ignore,
	};
	const job = new Job({ context, changed: ignore }, { id: 'id', key: 'report', run: ignore, quorum });
	job.hold(0);
	held.add(job);
	return { context, job, response: (type) => ({ type, group: {}, round, ids: [job.id] }) };
}
