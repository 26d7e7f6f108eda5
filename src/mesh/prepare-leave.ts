// Finishes the work of a node and reports its lost messages. That must precede the announcement of its leave, because
// members ignore a node that has left.

import type { Memberlist } from '../swim/index.ts';
import type { Jobs } from './jobs/jobs.ts';
import type { Messenger } from './messages/messenger.ts';
import type { Topics } from './messages/topics.ts';
import type { Scope } from './runtime/scope.ts';

interface LeaveParts {
	readonly scope: Scope;
	readonly machine: Memberlist;
	readonly topics: Topics;
	readonly messenger: Messenger;
	readonly jobs: Jobs;
}

/** Resolves to whether the leave may be announced. */
export async function prepareLeave({ scope, machine, topics, messenger, jobs }: LeaveParts): Promise<boolean> {
	const isFinished = await scope.within(machine.config.leaveTimeoutMs, finishWork(scope, topics));
	topics.rejectRequests();
	// The members would report a run that starts after the announcement as lost, so this waits for the end of the queue.
	if (!isFinished) await jobs.starts.call(() => undefined);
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
