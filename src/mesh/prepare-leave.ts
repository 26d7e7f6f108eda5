// Finishes the work of a node and reports its lost messages. That must precede the announcement of its leave, because
// members ignore a node that has left.

import type { Memberlist } from '../swim/index.ts';
import type { Jobs } from './jobs/jobs.ts';
import type { Messenger } from './messages/messenger.ts';
import type { Topics } from './messages/topics.ts';
import type { Scope } from './runtime/scope.ts';

/** The head start that the outcome of the last run needs over the announcement. */
const OUTCOME_MS = 200;

interface LeaveParts {
	readonly scope: Scope;
	readonly machine: Memberlist;
	readonly topics: Topics;
	readonly messenger: Messenger;
	readonly jobs: Jobs;
}

/** Resolves to whether the leave may be announced. */
export async function prepareLeave({ scope, machine, topics, messenger, jobs }: LeaveParts): Promise<boolean> {
	const { leaveTimeoutMs } = machine.config;
	const isFinished = await scope.within(leaveTimeoutMs, finishWork(scope, topics));
	topics.rejectRequests();
	if (!isFinished) await finishStarts(scope, jobs, Math.min(OUTCOME_MS, leaveTimeoutMs));
	return messenger.reportBeforeLeave?.(!isFinished) ?? true;
}

async function finishWork(scope: Scope, topics: Topics): Promise<true> {
	await scope.finishWork();
	// Under steady load the node would never be idle. It finishes the requests that it has accepted meanwhile,
	// and then the messages that their handlers have sent.
	topics.rejectRequests();
	await scope.finishWork();
	await scope.finishWork();
	return true;
}

/** Waits for the end of the queue. The members would report a run as lost if its outcome followed the announcement. */
async function finishStarts(scope: Scope, { starts }: Jobs, headStartMs: number): Promise<void> {
	const waitMs = await starts.call(() => headStartMs - starts.idleMs);
	if (waitMs > 0) await scope.sleep(waitMs);
}
