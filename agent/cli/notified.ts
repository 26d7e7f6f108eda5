// Text for how many members received a message, used by `leave`, `keys` and the agent's log.

import { durationText, plural } from '../../src/base/index.ts';
import type { LeaveAnswer } from '../../src/serve/actions/index.ts';

/** `notified 3 of 3 members in 4ms`, `notified 1 of 1 member in 2ms`. */
export function notifiedText({ told, of, tookMs }: LeaveAnswer): string {
	if (of === 0) return 'no other member to notify';
	return `notified ${told} of ${plural(of, 'member')} in ${durationText(tookMs)}`;
}
