// Finds the members that answer the probes of this node, but not the pings of the doctor, which use another port.

import { markRttMs, type StatusSource } from '../../status/index.ts';
import type { Instant } from '../../swim/index.ts';
import { pingWaitMs } from './context.ts';
import { answers, type Path } from './paths.ts';

/** One answered probe does not rule out heavy packet loss. */
const PROBES = 3;

/** `startedAt` is the time of the first ping. An older ack may be from before a failure. */
export function filteredPaths(paths: readonly Path[], source: StatusSource, startedAt: Instant): readonly Path[] {
	const waitMs = pingWaitMs(source);
	const since = Math.min(startedAt, source.now() - source.config.protocolPeriodMs);
	const healthy = source.members.filter(({ name, state }) => {
		const marks = source.history.probesOf(name)?.marks.slice(-PROBES) ?? '';
		return state === 'alive' && [...marks].every((mark) => (markRttMs(mark) ?? Infinity) < waitMs);
	});
	const acked = healthy.filter(({ name, seenAt }) => seenAt > since && source.history.probesOf(name));
	// In a large cluster, few members are probed meanwhile. They stand for the rest if the whole sample is silent.
	const isGeneral = acked.length > 0 && paths.length > 1 && !paths.some(answers);
	const reached = new Set((isGeneral ? healthy : acked).map(({ name }) => name));
	return paths.filter((path) => !answers(path) && path.target.kind === 'member' && reached.has(path.target.name));
}
