// What is wrong with members that are alive. Each condition counts all such members, and describes the worst one.

import { label, plural } from '../../base/index.ts';
import type { Member } from '../../swim/index.ts';
import { checkFailureOf, checkFailureText } from '../json/health-check.ts';
import { MARKS } from '../live/probe-mark.ts';
import type { StatusSource } from '../source.ts';
import type { Condition } from './condition.ts';

export function failsItsCheck({ state, tags }: Member): boolean {
	return state === 'alive' && checkFailureOf(tags) !== undefined;
}

/** Without the other members whose check has no result yet, which is part of every rollout. */
export function startedMembers({ config }: StatusSource, members: readonly Member[]): readonly Member[] {
	return members.filter(({ name, tags }) => name === config.name || checkFailureOf(tags) !== 'pending');
}

export function healthCheck(source: StatusSource, members: readonly Member[]): Condition | undefined {
	const failing = members.filter(failsItsCheck);
	const own = failing.find(({ name }) => name === source.config.name);
	const worst = own ?? failing[0];
	const failure = worst && checkFailureOf(worst.tags);
	if (!failure) return undefined;
	return {
		code: 'health-check',
		...((!own || failure === 'pending') && { warning: true }),
		member: worst.name,
		title: plural(failing.length, 'health check fails', 'health checks fail'),
		cause: `${label(worst.name)} owns no keys while the check of its service fails (${checkFailureText(failure)})`,
		advice: "check that the service runs and answers; its agent's log names the last error",
	};
}

/** Only messages set `cutPath`. Without them, a cut shows as a series of probes that needed a helper. */
const INDIRECT_PROBES = MARKS.helper.repeat(8);

export function isBehindCut({ name, state, cutPath }: Member, { history }: StatusSource): boolean {
	return state === 'alive' && Boolean(cutPath ?? history.probesOf(name)?.marks.endsWith(INDIRECT_PROBES));
}

export function pathCut(source: StatusSource, members: readonly Member[]): Condition | undefined {
	const cut = members.filter((member) => isBehindCut(member, source));
	const withoutDetour = cut.find(({ cutPath }) => cutPath && !cutPath.helper);
	const worst = withoutDetour ?? cut[0];
	if (!worst) return undefined;
	const helper = worst.cutPath?.helper;
	const effect = helper ? `messages take a detour through ${label(helper)}` : 'other members reach it';
	return {
		code: 'path-cut',
		...(!withoutDetour && { warning: true }),
		member: worst.name,
		title: plural(cut.length, 'path is cut', 'paths are cut'),
		cause: `${label(worst.name)} does not answer this node directly; ${withoutDetour ? 'there is no detour, so messages fail' : effect}`,
		advice: pathAdvice(worst.address.host),
	};
}

export function pathAdvice(host: string): string {
	return `check routes and firewalls between this host and ${host}, in both directions`;
}

export function degraded(members: readonly Member[]): Condition | undefined {
	const lossy = members.filter((member) => member.state === 'alive' && member.degraded);
	if (!lossy[0]) return undefined;
	return {
		code: 'degraded',
		warning: true,
		member: lossy[0].name,
		title: plural(lossy.length, 'is degraded', 'are degraded'),
		cause: `${label(lossy[0].name)} loses many packets, so requests are routed to other members`,
		advice: 'look for dropped packets and errors on its host',
	};
}
