// The two-sentence summary of the cluster and its service, shown by the dashboard and the monitor.

import { State } from '../../swim/index.ts';
import type { Clock } from '../format/clock.ts';
import { label } from '../format/label.ts';
import { agoText, countText, leftText, plural, spanText, wholeSecond } from '../format/units.ts';
import { checkFailureOf, checkFailureText } from '../json/health-check.ts';
import { detourText } from '../json/member-marks.ts';
import { causeText, sentence } from '../service/condition-text.ts';
import { diedInOutage } from '../why/outage.ts';
import type { LiveMember, LiveSnapshot } from './live.ts';
import { problems } from './problems.ts';

/** A text fragment, optionally with a style. */
export type Part = string | { readonly text: string; readonly tone: 'suspect' | 'dead' | 'strong' | 'member' };

/** Which rule the verdict comes from. */
export type VerdictKind =
	| 'loading'
	| 'disconnected'
	| 'split'
	| 'starting'
	| 'alone'
	| 'not-alive'
	| 'views-differ'
	| 'slow'
	| 'well';

/** A summary of cluster health, in fragments that a view can colour. */
export interface Verdict {
	readonly kind: VerdictKind;
	readonly line: readonly Part[];
	readonly detail: readonly Part[];
}

/** Client state that the verdict needs in addition to the snapshot. */
export interface VerdictContext {
	/** The current time on the node's clock. */
	readonly now: number;
	readonly times: Pick<Clock, 'second' | 'full'>;
	/** The address to show until the first snapshot arrives. */
	readonly host: string;
	/** Set while the connection is lost: for how long, and when the next attempt starts (0 = now). */
	readonly silence?: { readonly forMs: number; readonly nextTryMs: number; readonly reason: string | undefined };
	/** Time of the node's restart, if the client observed one. */
	readonly restartedAt?: number | undefined;
}

type Rule = (snapshot: LiveSnapshot, context: VerdictContext) => Verdict | undefined;

const RULES: readonly Rule[] = [
	disconnected,
	split,
	starting,
	alone,
	silent,
	notAlive,
	checkFails,
	pathCut,
	degraded,
	viewsDiffer,
	slow,
	topicSlow,
	well,
];

/** Functions that add information to a verdict of any kind. */
const NOTES: readonly ((verdict: Verdict, snapshot: LiveSnapshot, context: VerdictContext) => Verdict)[] = [
	withConditions,
	withDrain,
	withRestart,
];

/** Returns the verdict of the most severe rule that applies. */
export function verdictOf(snapshot: LiveSnapshot | undefined, context: VerdictContext): Verdict {
	if (snapshot === undefined) return loading(context);
	for (const rule of RULES) {
		const verdict = rule(snapshot, context);
		if (verdict) return NOTES.reduce((noted, note) => note(noted, snapshot, context), verdict);
	}
	throw new Error('The last rule must always match.');
}

/** The text without styles, for the page's title and for tests. */
export function plainText(parts: readonly Part[]): string {
	return parts.map((part) => (typeof part === 'string' ? part : part.text)).join('');
}

function loading({ host, silence }: VerdictContext): Verdict {
	if (!silence) return { kind: 'loading', line: [`Asking ${host}…`], detail: [] };
	const line = [`${host} does not answer.`];
	return { kind: 'disconnected', line, detail: [nextTry(silence.nextTryMs), reasonText(silence.reason)] };
}

function disconnected({ at, node }: LiveSnapshot, { silence, times }: VerdictContext): Verdict | undefined {
	if (!silence) return undefined;
	return {
		kind: 'disconnected',
		line: ['No updates from ', member(node.name), ` for ${Math.round(silence.forMs / 1_000)} s.`],
		detail: [`Showing data from ${times.second(at)}. `, nextTry(silence.nextTryMs), reasonText(silence.reason)],
	};
}

function split(snapshot: LiveSnapshot, context: VerdictContext): Verdict | undefined {
	const { mesh } = snapshot;
	if (!mesh.split) return undefined;
	const { here, elsewhere, since, zone } = mesh.split;
	const where = zone === null ? '' : `The ${countText(elsewhere)} are all in ${zone}. `;
	return {
		kind: 'split',
		line: ['The cluster is ', dead('split'), `: ${countText(here)} here, ${countText(elsewhere)} elsewhere.`],
		detail: [
			...nextVerdict(snapshot, context),
			`${where}The first was lost at ${context.times.second(since)}. Both sides merge automatically once they reach each other again.`,
		],
	};
}

const STARTING_MS = 10_000;

function starting(snapshot: LiveSnapshot, { now }: VerdictContext): Verdict | undefined {
	const ageMs = now - snapshot.node.startedAt;
	if (!isAlone(snapshot) || ageMs >= STARTING_MS) return undefined;
	const line = [member(snapshot.node.name), ' has just started and is looking for peers.'];
	return { kind: 'starting', line, detail: [`It started ${agoText(ageMs)}.`] };
}

function alone(snapshot: LiveSnapshot, _context: VerdictContext): Verdict | undefined {
	if (!isAlone(snapshot)) return undefined;
	const { discovery } = snapshot;
	const found = discovery.reduce((sum, { addresses }) => sum + addresses, 0);
	const problem = discovery.find((provider) => provider.problem)?.problem?.text;
	if (discovery.length === 0) {
		const detail = ['It waits for others to join it: no discovery and no address to join was given.'];
		return { kind: 'alone', line: ['This node is alone.'], detail };
	}
	const line = [`This node is alone. Discovery found ${plural(found, 'address', 'addresses')}.`];
	return { kind: 'alone', line, detail: [problem ? `${problem} ` : 'No peer has responded yet. '] };
}

function silent({ members }: LiveSnapshot): Verdict | undefined {
	const count = members.filter(({ Silent }) => Silent).length;
	if (count === 0) return undefined;
	return {
		kind: 'not-alive',
		line: [suspect(count, `of ${countText(members.length)} ${count === 1 ? 'is' : 'are'} silent`), '.'],
		detail: ['Many stopped answering at once. Their hosts are gone, or this node is cut off.'],
	};
}

function notAlive(snapshot: LiveSnapshot, context: VerdictContext): Verdict | undefined {
	const { counts } = snapshot.mesh;
	if (counts.suspect + counts.dead === 0) return undefined;
	return {
		kind: 'not-alive',
		line: [...headCount(snapshot), ...zoneOrRest(snapshot)],
		// Only two details fit on the line.
		detail: [nextVerdict(snapshot, context), oddView(snapshot), outage(snapshot) ?? newestDeath(snapshot, context)]
			.filter((parts) => parts.length > 0)
			.slice(0, 2)
			.flat(),
	};
}

/** The released kinds are a closed set, and a failed service or path is closest to a failed member. */
function aliveBut({ counts }: LiveSnapshot['mesh'], text: string, detail: readonly Part[]): Verdict {
	const line: Part[] = [`All ${countText(counts.alive)} are alive, but `, { text, tone: 'suspect' }, '.'];
	return { kind: 'not-alive', line, detail };
}

function pathCut({ members, mesh }: LiveSnapshot): Verdict | undefined {
	const cut = members.filter(({ CutPath }) => CutPath);
	const worst = cut.find(({ CutPath }) => !CutPath?.Helper) ?? cut[0];
	if (!worst) return undefined;
	const detail = [member(worst.ID), ` does not answer this node directly; ${detourText(worst.CutPath?.Helper)}.`];
	return aliveBut(mesh, plural(cut.length, 'path is cut', 'paths are cut'), detail);
}

function degraded({ members, mesh }: LiveSnapshot): Verdict | undefined {
	const lossy = members.filter(({ Degraded }) => Degraded);
	const [first] = lossy;
	if (!first) return undefined;
	const detail = [member(first.ID), ' loses many packets, so requests are routed to other members.'];
	return aliveBut(mesh, plural(lossy.length, 'is degraded', 'are degraded'), detail);
}

function checkFails({ members, mesh }: LiveSnapshot): Verdict | undefined {
	const failing = members.filter(({ Status, Tags }) => Status === State.alive && checkFailureOf(Tags));
	const [first] = failing;
	const failure = first && checkFailureOf(first.Tags);
	if (!first || !failure) return undefined;
	const detail = [
		member(first.ID),
		` owns no keys while the check of its service fails: ${checkFailureText(failure)}.`,
	];
	return aliveBut(mesh, plural(failing.length, 'health check fails', 'health checks fail'), detail);
}

const LARGE = 100;

function headCount({ mesh, members }: LiveSnapshot): Part[] {
	const { suspect: suspects, dead: deaths } = mesh.counts;
	const both = suspects > 0 && deaths > 0;
	const of = ` of ${countText(members.length)}`;
	if (!both && members.length < LARGE) {
		const count = suspects + deaths;
		const mark = suspects > 0 ? suspect(suspects, 'suspect') : dead(`${countText(deaths)} dead`);
		if (count > 1) return [mark, '. '];
		return [`1${of} is `, suspects > 0 ? { text: 'suspect', tone: 'suspect' } : dead('dead'), '. '];
	}
	const parts: Part[] = [];
	if (suspects > 0) parts.push(suspect(suspects, 'suspect'));
	if (both) parts.push(', ');
	if (deaths > 0) parts.push(dead(`${countText(deaths)} dead`));
	return [...parts, members.length < LARGE ? '. ' : `${of}. `];
}

/** Names the affected zone in a large mesh, if there is one; otherwise summarises the other members. */
function zoneOrRest(snapshot: LiveSnapshot): Part[] {
	const { members, mesh } = snapshot;
	const zone = members.length < LARGE ? undefined : commonZone(members);
	if (zone) return [zone];
	const rest = mesh.counts.alive;
	if (rest === 0) return [];
	// Members whose digest is still unknown do not count as agreeing.
	const agree = snapshot.views.agree >= rest;
	if (rest === 1) return ['Only this node is alive.'];
	return [`The other ${countText(rest)} ${agree ? 'agree' : 'are alive'}.`];
}

const MAJORITY_SHARE = 2 / 3;

function commonZone(members: readonly LiveMember[]): string | undefined {
	const bad = problems(members).filter(({ Status }) => Status !== State.left);
	const perZone = new Map<string, number>();
	for (const { zone } of bad) if (zone !== null) perZone.set(zone, (perZone.get(zone) ?? 0) + 1);
	const [zone, count] = [...perZone].sort((a, b) => b[1] - a[1])[0] ?? [];
	if (zone === undefined || count === undefined || bad.length < 2 || count < bad.length * MAJORITY_SHARE)
		return undefined;
	if (count === bad.length) return `All ${countText(count)} are in ${zone}.`;
	return `${countText(count)} of the ${countText(bad.length)} ${count === 1 ? 'is' : 'are'} in ${zone}.`;
}

function nextVerdict({ members }: LiveSnapshot, { now }: VerdictContext): Part[] {
	const [first, second] = problems(members);
	if (first?.Status !== State.suspect) return [];
	if (first.deadAt === null) return [member(first.ID), ' may still refute. '];
	const left: Part = { text: leftText(first.deadAt - now), tone: 'strong' };
	if (second?.Status === State.suspect) return ['Next verdict: ', member(first.ID), ' in ', left, '. '];
	return [member(first.ID), ' is declared dead in ', left, ' unless it refutes. '];
}

/** A crash and a partition look the same here, so the text names both. */
function outage({ members }: LiveSnapshot): Part[] | undefined {
	const dead = problems(members).filter(({ Status }) => Status === State.dead);
	const failed = diedInOutage(dead, ({ since }) => since, members.length);
	const [first, last] = [failed[0], failed.at(-1)];
	if (!first || !last) return undefined;
	const within = `${spanText(Math.max(1_000, last.since - first.since))}${zoneOfAll(failed, members)}`;
	return [`${countText(failed.length)} died within ${within}: they crashed together, or the network is partitioned. `];
}

/** `, all in eu-1c` if the failed members share a zone and the cluster has other zones. */
function zoneOfAll(failed: readonly LiveMember[], members: readonly LiveMember[]): string {
	const zone = failed[0]?.zone ?? null;
	const isShared = zone !== null && failed.every((each) => each.zone === zone);
	return isShared && members.some((each) => each.zone !== zone) ? `, all in ${zone}` : '';
}

function newestDeath({ members, ring }: LiveSnapshot, { now }: VerdictContext): Part[] {
	const newest = problems(members).find(({ Status }) => Status === State.dead);
	if (!newest) return [];
	const keys = ring.owners > 0 ? '; its keys have moved' : '';
	return [member(newest.ID), ` died ${agoText(wholeSecond(now) - newest.since)}${keys}. `];
}

/** Updates take time to spread, so shorter differences between views are ignored. */
const PROPAGATION_MS = 2_000;

/** Views that differed in repeated comparisons. */
export function oddViews({ views }: LiveSnapshot): LiveSnapshot['views']['differing'] {
	return views.differing.filter(({ since, heardAt }) => heardAt - since >= PROPAGATION_MS);
}

function oddView(snapshot: LiveSnapshot): Part[] {
	const odd = oddViews(snapshot);
	const [first] = odd;
	if (!first) return [];
	if (odd.length === 1) return ['One view differs from the rest: ', member(first.member), '. '];
	return [`${countText(odd.length)} views differ, first `, member(first.member), '. '];
}

function viewsDiffer(snapshot: LiveSnapshot, { now }: VerdictContext): Verdict | undefined {
	const odd = oddViews(snapshot);
	const [first] = odd;
	if (!first) return undefined;
	const views = plural(odd.length, 'view differs', 'views differ');
	const detail = [member(first.member), ` has had a different view for ${spanText(now - first.since)}.`];
	return { ...aliveBut(snapshot.mesh, views, detail), kind: 'views-differ' };
}

const SLOW_SCORE = 3;

function slow({ health }: LiveSnapshot): Verdict | undefined {
	if (health.score < SLOW_SCORE) return undefined;
	const loop = health.loop ? ` Its event loop is up to ${spanText(health.loop.maxMs)} late.` : '';
	return {
		kind: 'slow',
		line: [{ text: 'This node is slow', tone: 'suspect' }, '; do not trust its suspicions.'],
		detail: [`Local health is ${health.word}, ${health.score} of ${health.worst}.${loop} Check its CPU limit.`],
	};
}

function topicSlow({ service, conditions, mesh }: LiveSnapshot): Verdict | undefined {
	const { total = 0, rows = [] } = service?.slowTopics ?? {};
	// Slow topics are omitted while there is a condition, which is more urgent.
	if (!rows[0] || conditions?.length) return undefined;
	const detail = [`The messages of ${label(rows[0].topic, 32)} wait. Make its subscribers faster, or send less.`];
	return aliveBut(mesh, plural(total, 'topic is slow', 'topics are slow'), detail);
}

function well({ mesh, node, health }: LiveSnapshot, { now, times }: VerdictContext): Verdict {
	const { alive, left } = mesh.counts;
	const since = mesh.changedAt ?? node.startedAt;
	const quietMs = now - since;
	const day = 86_400_000;
	const when = quietMs < day ? times.second(since) : times.full(since).slice(0, 16);
	const gone = left > 0 ? `${countText(left)} left gracefully. ` : '';
	const { rejecting } = health;
	const rejected = rejecting ? `Packets from ${rejecting.host} are rejected: it has another ${rejecting.cause}. ` : '';
	return {
		kind: 'well',
		line: [`All ${countText(alive)} members are alive.`],
		detail: [rejected + gone, `Nothing has changed since ${when}${quietMs >= 60_000 ? `, ${agoText(quietMs)}` : ''}.`],
	};
}

/** Adds what is wrong for the service. Its cause comes first, because the panels show only that of a member. */
function withConditions(verdict: Verdict, { conditions = [], mesh }: LiveSnapshot, { times }: VerdictContext): Verdict {
	const [first, second] = conditions;
	if (!first || verdict.kind === 'disconnected') return verdict;
	const cause = `${sentence(causeText(first, times.second))} `;
	const alsoWrong = second ? [', and ', dead(second.title), '.'] : ['.'];
	const detail = [cause, sentence(first.advice)];
	if (first.code === 'isolated' && first.unreachable === undefined)
		return { kind: 'alone', line: ['This node is ', dead('isolated'), ...alsoWrong], detail };
	if (verdict.kind === 'well') {
		const line = [`All ${countText(mesh.counts.alive)} are alive, but `, dead(first.title), ...alsoWrong];
		return { kind: 'not-alive', line, detail };
	}
	const line = [...verdict.line, ' ', dead(sentence(first.title))];
	// A wrong address causes the suspicions and deaths, so show how to fix it instead of their details.
	return { kind: verdict.kind, line, detail: first.code === 'isolated' ? detail : [cause, ...verdict.detail] };
}

/** Draining is not a fault, so it does not change the kind or the tone of the verdict. */
function withDrain(verdict: Verdict, { node }: LiveSnapshot): Verdict {
	if (!node.draining || verdict.kind === 'disconnected') return verdict;
	return { ...verdict, line: [...verdict.line, ' This node is draining.'] };
}

const RESTART_SHOWN_MS = 60_000;

function withRestart(verdict: Verdict, { node }: LiveSnapshot, { now, restartedAt }: VerdictContext): Verdict {
	if (restartedAt === undefined || now - restartedAt > RESTART_SHOWN_MS) return verdict;
	if (verdict.kind === 'disconnected' || verdict.kind === 'starting') return verdict;
	const restart = [member(node.name), ` restarted ${agoText(wholeSecond(now) - restartedAt)}. `];
	return { ...verdict, detail: [...restart, ...verdict.detail] };
}

function isAlone({ members, node }: LiveSnapshot): boolean {
	return members.every(({ ID, Status }) => ID === node.name || Status === State.left);
}

function reasonText(reason: string | undefined): string {
	return reason === undefined ? '' : ` ${reason}`;
}

function nextTry(ms: number): string {
	return ms <= 0 ? 'Trying again now.' : `Trying again in ${Math.ceil(ms / 1_000)} s.`;
}

function member(text: string): Part {
	return { text, tone: 'member' };
}

function dead(text: string): Part {
	return { text, tone: 'dead' };
}

function suspect(count: number, word: string): Part {
	return { text: `${countText(count)} ${word}`, tone: 'suspect' };
}
