// Adds the present conditions of the node to what the checks have measured.

import { rfc3339 } from '../../base/index.ts';
import { type Condition, causeText } from '../../status/index.ts';
import type { CheckId } from './context.ts';
import { combined, type Finding, fail, warn } from './finding.ts';

/** Add none to `views` and `peers`, on which rollouts wait with `--strict`. */
const CHECK_OF: Readonly<Record<Condition['code'], CheckId>> = {
	isolated: 'peers',
	'job-down': 'jobs',
	'topic-stalled': 'messages',
	'topic-slow': 'messages',
	'messages-lost': 'messages',
	'path-cut': 'messages',
	'health-check': 'health',
	degraded: 'udp-out',
	rejected: 'label',
};

export function withConditions(id: CheckId, measured: Finding, conditions: readonly Condition[]): Finding {
	const given = measured.try?.flat() ?? [];
	const findings = conditions
		.filter(
			({ code, unreachable, advice }) => id === (unreachable ? 'addr' : CHECK_OF[code]) && !given.includes(advice),
		)
		.map((condition) => {
			const text = `${condition.title}: ${causeText(condition, rfc3339)}`;
			return (condition.warning ? warn : fail)(text, { try: [condition.advice], data: { condition } });
		});
	return combined([measured, ...findings]) ?? measured;
}
