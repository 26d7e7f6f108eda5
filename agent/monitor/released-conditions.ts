// Derives `otherConditions` for an agent of 0.16.0, which does not send them. Delete it when that release is unsupported.

import { label, plural, shellWord } from '../../src/base/index.ts';
import {
	type Condition,
	checkFailureOf,
	type LiveMember,
	type LiveSnapshot,
	MARKS,
	REJECTION_CAUSES,
} from '../../src/status/index.ts';
import { State } from '../../src/swim/index.ts';

export function releasedConditions({ members, service, health: { rejecting } }: LiveSnapshot): Condition[] {
	const alive = members.filter(({ Status }) => Status === State.alive);
	const failing = alive.filter(({ Tags }) => checkFailureOf(Tags));
	const cut = alive.filter(({ CutPath, probes }) => CutPath || probes.endsWith(MARKS.helper.repeat(8)));
	const lossy = alive.filter(({ Degraded }) => Degraded);
	const conditions = [
		...about(failing, 'health-check', ['health check fails', 'health checks fail'], 'fails its health check'),
		...about(cut, 'path-cut', ['path is cut', 'paths are cut'], 'does not answer this node directly'),
		...about(lossy, 'degraded', ['is degraded', 'are degraded'], 'loses many packets'),
	];
	const { total = 0, rows: [slow] = [] } = service?.slowTopics ?? {};
	if (slow) {
		const title = plural(total, 'topic is slow', 'topics are slow');
		const cause = `the messages of ${label(slow.topic, 32)} wait`;
		conditions.push({ code: 'topic-slow', title, cause, advice: 'make its subscribers faster, or send less' });
	}
	if (rejecting) {
		const { because, advice } = REJECTION_CAUSES[rejecting.cause];
		const cause = `packets from ${rejecting.host} are rejected: ${because}`;
		conditions.push({ code: 'rejected', title: 'a node cannot join', cause, advice });
	}
	return conditions;
}

function about(
	members: readonly LiveMember[],
	code: Condition['code'],
	[one, many]: readonly [string, string],
	problem: string,
): Condition[] {
	if (!members[0]) return [];
	const member = label(members[0].ID);
	const advice = `longbow-mesh why ${shellWord(members[0].ID)}`;
	return [{ code, member, title: plural(members.length, one, many), cause: `${member} ${problem}`, advice }];
}
