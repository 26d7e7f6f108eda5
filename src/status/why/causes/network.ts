// Causes in the network: blocked ports, lost packets, partitions and slow links.

import { durationText, plural, rttText, sameAddress, shellWord } from '../../../base/index.ts';
import type { Instant, Member } from '../../../swim/index.ts';
import * as conditions from '../../conditions/members.ts';
import type { StatusSource } from '../../source.ts';
import { zoneOf } from '../../zone.ts';
import { addressAt, areInARow, type Episode, type StateEvent } from '../episode.ts';
import { isOutage, isRunning } from '../outage.ts';
import {
	ackedSince,
	ackTimes,
	adaptedText,
	conclusion,
	inspect,
	type Likely,
	list,
	type NextStep,
	type Rule,
	recentSince,
	SLOW_PART,
} from './likely.ts';

export const cutPath: Rule = ({ state, member }, source) => {
	const cut = state === 'alive' && member.cutPath && conditions.pathCut(source, [member]);
	return cut ? conclusion('path', `It is alive, but its path is cut: ${cut.cause}.`, testPath(member)) : undefined;
};

function testPath({ name, address }: Member): NextStep[] {
	return [
		{ command: `longbow-mesh doctor --peer ${shellWord(name)}`, about: 'test the path over UDP and TCP' },
		{ command: 'nft list ruleset', about: conditions.pathAdvice(address.host) },
	];
}

export function degraded({ member }: Pick<Episode, 'member'>): Likely | undefined {
	const lossy = conditions.degraded([member]);
	const next = lossy && [{ command: 'ip -s link', about: lossy.advice }];
	return lossy && conclusion('packets-lost', `It is degraded: ${lossy.cause}.`, next);
}

export const udpBlocked: Rule = (episode) => {
	const { probes, member, recovered } = episode;
	const last = probes.at(-1);
	if (last?.answer !== 'stream') return undefined;
	// UDP is not blocked if a later ack arrived by UDP. A probe sent before the recovery proves nothing, because TCP
	// retries while pings are lost.
	if (member.seenAt > last.at || (recovered && last.sentAt < recovered.at)) return undefined;
	const { port } = addressAt(episode, last.sentAt);
	const orLoss = hasAcksBetween(probes) ? ' Some recent pings were answered, so it may be packet loss instead.' : '';
	const text = `UDP to it is blocked: it answers on TCP ${port} but not on UDP.${orLoss}`;
	return conclusion('udp-blocked', text, [
		{ command: 'kubectl get networkpolicy -A', about: `allow UDP ${port} between all members` },
		{ command: 'nft list ruleset', about: 'on both hosts: look for a rule that allows only TCP' },
	]);
};

/** Small packets arrive, but large ones do not. */
export const mtu: Rule = ({ state, member, probes }, source) => {
	const since = recentSince(source);
	const failed = source.evidence.transfers.findLast(({ peer, at }) => at >= since && sameAddress(peer, member.address));
	if (state !== 'alive' || !failed || member.seenAt <= failed.at) return undefined;
	// If pings are lost too, the failed transfer says nothing about packet sizes.
	if (probes.some(({ answer }) => answer === 'none')) return undefined;
	const text = `Likely large packets are lost in transit: it answers pings, but none of ${failed.requests} state requests of ${failed.requestBytes} bytes.`;
	return conclusion('mtu', text, [
		{ command: 'longbow-mesh doctor --only mtu', about: 'find the largest packet size that arrives' },
		{ command: 'ip link', about: 'compare the MTU of the interface with that of the overlay network' },
	]);
};

export const zone: Rule = (episode, source) => {
	const there = zoneOf(episode.member);
	const here = there === undefined ? undefined : disconnectedZone(episode, there, source);
	if (here === undefined || here === there) return undefined;
	return conclusion('zone', `Likely cause: the network between ${here} and ${there}. Other members reach it.`, [
		inspect(episode),
	]);
};

/** The only zone whose members cannot reach the zone of this member, as far as this node knows. */
function disconnectedZone(
	{ member, accusers, suspected }: Episode,
	there: string,
	source: StatusSource,
): string | undefined {
	const self = source.config.name;
	const failing = source.members.filter(({ name }) => neededIndirectProbe(name, source)).map(zoneOf);
	if (failing.length > 1 && failing.every((each) => each === there)) return zoneOf(source.self);
	const accusing = new Set(accusers.map((name) => zoneOf(source.member(name))));
	const several = accusers.length > 1 && accusing.size === 1 && !accusers.includes(self);
	return several && ackedSince(member, suspected, source) ? [...accusing][0] : undefined;
}

/** Whether recent pings from this node failed while those of other members arrived. */
function neededIndirectProbe(name: string, source: StatusSource): boolean {
	const since = recentSince(source);
	const { evidence } = source;
	return evidence.about(name).some((event) => event.type === 'probe' && event.answer === 'helper' && event.at >= since);
}

/** Failures within this many periods are assumed to have a common cause. */
export const TOGETHER_PERIODS = 20;
/** A shorter absence indicates packet loss, because a refutation alone takes several periods. */
const AWAY_PERIODS = 10;

/** Several members failed at the same time: a partition or a shared dependency. */
export const outage: Rule = (episode, source) => {
	const { state, member, suspected, recovered } = episode;
	if (!suspected || (state === 'alive' && !recovered) || wasReached(episode, suspected)) return undefined;
	const span = TOGETHER_PERIODS * source.config.protocolPeriodMs;
	const partition: Partition = {
		from: suspected.at - span,
		to: suspected.at + span,
		back: state === 'alive' ? recovered : undefined,
	};
	const names = source.members.filter((each) => isPartitioned(each, partition, source)).map(({ name }) => name);
	// Many suspicions can also come from one accuser with packet loss, or from a node that is isolated itself.
	if (
		!isOutage(names.length, source.members.length) ||
		!names.includes(member.name) ||
		!isWitnessed(names, partition, source)
	)
		return undefined;
	const apart = [source.config.name, ...names];
	const others = source.members.filter((each) => isAlive(each) && !apart.includes(each.name));
	const failing = others.filter(({ name }) => hadFailedProbe(name, partition, source));
	const answering = others.filter((each) => each.seenAt > suspected.at && !failing.includes(each));
	// With general packet loss, unsuspected members need indirect probes too. In a large mesh, most have not been probed
	// yet.
	if (answering.length === 0 || (others.length > 2 && answering.length <= failing.length)) return undefined;
	const group = `${list(names.filter((name) => name !== member.name))} stopped answering within ${durationText(span)} of it`;
	const rest = plural(answering.length, 'other');
	if (partition.back) {
		const took = durationText(partition.back.at - suspected.at);
		const text = `Likely the network was partitioned: ${group}, and it was back after ${took}; ${rest} answered all the time.`;
		const past = `it was unreachable for ${took} together with other members, likely because the network was partitioned`;
		return { ...conclusion('partition', text), past };
	}
	const split = names.some((name) => isRunning(source.member(name) as Member, source));
	const cause = split ? 'the network is partitioned' : 'they crashed together, or the network is partitioned';
	const text = `Likely ${cause}: ${group}; ${rest} ${answering.length === 1 ? 'has' : 'have'} answered since.`;
	return conclusion(split ? 'partition' : 'outage', text, [
		{ command: 'longbow-mesh doctor --only views,udp-out', about: 'which members answer, and what the others see' },
		{ command: 'longbow-mesh members -w', about: 'after a partition, both sides merge automatically' },
	]);
};

/** When members became unreachable, and the outcome for the queried member. */
interface Partition {
	readonly from: Instant;
	readonly to: Instant;
	readonly back: StateEvent | undefined;
}

/**
 * Whether a helper got an ack during the outage. The last probe before the recovery may have been in flight when the
 * partition healed.
 */
function wasReached({ state, probes, recovered }: Episode, suspected: StateEvent): boolean {
	const away = probes.filter(({ at }) => at >= suspected.at && (!recovered || at <= recovered.at));
	const during = state === 'suspect' ? away : away.slice(0, -1);
	return during.some(({ helpers }) => helpers.some(({ answer }) => answer === 'ack'));
}

/**
 * Whether the member was behind the partition: suspected at that time, and either silent since or recovered with the
 * others.
 */
function isPartitioned(
	{ name, state, seenAt }: Member,
	partition: Partition,
	{ evidence, config }: StatusSource,
): boolean {
	const states = evidence.about(name).filter((event): event is StateEvent => event.type === 'state');
	const accused = states.findLast(({ to, at }) => to === 'suspect' && at >= partition.from && at <= partition.to);
	if (!accused) return false;
	const { back } = partition;
	if (!back) return (state === 'suspect' || state === 'dead') && seenAt <= accused.at;
	const [away, span] = [AWAY_PERIODS * config.protocolPeriodMs, TOGETHER_PERIODS * config.protocolPeriodMs];
	const died = states.find(({ to, at }) => to === 'dead' && at >= accused.at);
	// Suspicions follow the probe order, so the member that was suspected last may recover soon afterwards.
	const goneAt = Math.min(accused.at + away, died?.at ?? Number.POSITIVE_INFINITY);
	return states.some(({ to, at }) => to === 'alive' && at >= goneAt && Math.abs(at - back.at) <= span);
}

function isAlive({ state }: Member): boolean {
	return state === 'alive';
}

function hadFailedProbe(name: string, { from, back }: Partition, { evidence }: StatusSource): boolean {
	const until = back?.at ?? Number.POSITIVE_INFINITY;
	return evidence
		.about(name)
		.some((event) => event.type === 'probe' && event.at >= from && event.at <= until && event.answer !== 'late');
}

function isWitnessed(names: readonly string[], partition: Partition, { evidence }: StatusSource): boolean {
	const near = evidence.accusations.filter(
		({ at, by, member }) => at >= partition.from && at <= partition.to && names.includes(member) && !names.includes(by),
	);
	return new Set(near.map(({ by }) => by)).size > 1;
}

export const path: Rule = (episode, source) => {
	const { state, ackers, accusers, nackers, member, recovered } = episode;
	const self = source.config.name;
	if (ackers.length > 0 && nackers.length === 0 && accusers.every((name) => name === self)) {
		const stays = state === 'alive' && !recovered ? ' It stays alive.' : '';
		const isCut = areInARow(episode.probes, source) && !hasAcksBetween(episode.probes);
		const orLoss = isCut ? '' : ' That path has packet loss, or was just cut.';
		const text = `Likely cause: the network path from this node to it, or back. ${list(ackers)} reached it.${stays}${orLoss}`;
		const past = `the network path between this node and it likely ${isCut ? 'was cut' : 'lost packets'}`;
		return { ...conclusion('path', text, isCut ? testPath(member) : [inspect(episode)]), past };
	}
	const [accuser] = accusers;
	if (state !== 'suspect' || accuser === undefined || accusers.length > 1 || accuser === self) return undefined;
	if (!ackedSince(member, episode.suspected, source)) return undefined;
	return conclusion('path', `Likely cause: the network path from ${accuser} to it. This node reaches it.`, [
		inspect(episode),
	]);
};

const CHECK_TIMING: NextStep = {
	command: 'longbow-mesh doctor --only timing',
	about: 'compare round trips with the timeouts',
};

function slowConclusion(text: string): Likely {
	const past = 'it answered slowly, likely because of a slow network or a busy process';
	return { ...conclusion('slow-acks', text, [CHECK_TIMING]), past };
}

/** A refutation takes one round trip, and the gossip in both directions adds to it. */
const REFUTATION_TRIPS = 3;

/** When round trips rise suddenly, the member is suspected before the timeout has adapted. */
export const suspectedWhileSlow: Rule = ({ state, member, suspected, recovered }, source) => {
	const rttMs = source.rttMs(member.name) ?? 0;
	const { ackTimeoutMs, protocolPeriodMs } = source.config;
	if (state !== 'alive' || !suspected || !recovered || rttMs < protocolPeriodMs) return undefined;
	// A stall delays an ack too, but not that of a ping which was sent after the refutation.
	if (member.seenAt - rttMs < recovered.at) return undefined;
	if (recovered.at - suspected.at > REFUTATION_TRIPS * rttMs) return undefined;
	const times = `its last ack took ${rttText(rttMs)}, ackTimeout is ${durationText(ackTimeoutMs)}`;
	const text = `It answers slowly: ${times}. Likely a slow network, a busy process or a lost packet caused the suspicion.`;
	return slowConclusion(text);
};

/** Timeouts adapt to a slow path, so this many probes in a row that need helpers outweigh earlier slow acks. */
const BROKEN_PATH_PROBES = 5;

/** Whether direct acks have arrived between the last failed probes, which a cut does not allow. */
function hasAcksBetween(probes: Episode['probes']): boolean {
	const last = probes.slice(-BROKEN_PATH_PROBES);
	return last.slice(1).some(({ lastAckAt }, index) => lastAckAt > last[index]!.at);
}

export function isPathBroken(probes: Episode['probes']): boolean {
	return probes.slice(-BROKEN_PATH_PROBES).filter(({ answer }) => answer === 'helper').length === BROKEN_PATH_PROBES;
}

export const slowAcks: Rule = ({ state, probes, member, ackers, recovered }, source) => {
	const acks = ackTimes(probes, source.rttMs(member.name));
	if (state !== 'alive' || recovered || probes.length === 0 || !acks) return undefined;
	const timeoutMs = source.config.ackTimeoutMs;
	if (acks.slowest < SLOW_PART * timeoutMs) return undefined;
	if (isPathBroken(probes)) return undefined;
	const adapted = adaptedText(source.rttMs(member.name), source);
	const times = `acks take up to ${rttText(acks.slowest)}, ackTimeout is ${durationText(timeoutMs)}`;
	if (ackers.length > 0) {
		return slowConclusion(
			`The path from this node to it is slow: ${times}; ${list(ackers)} got answers sooner.${adapted}`,
		);
	}
	return slowConclusion(`It answers slowly: ${times}. Likely the network is slow, or its process is busy.${adapted}`);
};
