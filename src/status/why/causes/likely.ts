// The type of a conclusion, and helpers shared by the rules.

import { listText, rfc3339, rttText, shellWord } from '../../../base/index.ts';
import { adaptedTimeoutMs, type Instant, type Member } from '../../../swim/index.ts';
import { asVariable, type Setting } from '../../format/settings.ts';
import type { StatusSource } from '../../source.ts';
import { type Episode, RECENT_MS, type StateEvent } from '../episode.ts';

/** Stable codes for the causes that `why` can report. */
export const LIKELY_CODES = [
	'left',
	'forgotten',
	'name-conflict',
	'address-taken',
	'moved',
	'label',
	'key',
	'version',
	'restarted',
	'flapping',
	'stalled',
	'packets-lost',
	'unreachable-for-a-while',
	'udp-blocked',
	'mtu',
	'accuser',
	'zone',
	'partition',
	'outage',
	'path',
	'slow-acks',
	'process',
	'healthy',
	'unknown',
] as const;
/** One of {@link LIKELY_CODES}, or `health-check` for a member that is alive while its service is down. */
export type LikelyCode = (typeof LIKELY_CODES)[number] | 'health-check';

/** A conclusion. Its text is one or two sentences; a guess says `likely`; times in it are RFC 3339. */
export interface Likely {
	readonly code: LikelyCode;
	readonly text: string;
	/** Suggested commands or settings. */
	readonly next: readonly NextStep[];
	/** If the conclusion can outlast its incident: the clause that follows "Before that," once the incident is over. */
	readonly past?: string;
}

/** A suggested action. */
export interface NextStep {
	/** A command, or a setting with its value. */
	readonly command: string;
	/** A short description of its purpose. */
	readonly about: string;
	/** The setting in `command`, such as `ackTimeout`; absent for a shell command. */
	readonly setting?: string;
	/** The suggested value of the setting. Durations are in milliseconds. */
	readonly value?: string | number | boolean;
}

/** A step that checks or changes a setting. */
export function settingStep(setting: Setting, about: string): NextStep {
	return { command: asVariable(setting), about, ...setting };
}

/** Checks for one cause. Returns undefined if the evidence does not indicate it. */
export type Rule = (episode: Episode, source: StatusSource) => Likely | undefined;

export function conclusion(code: LikelyCode, text: string, next: readonly NextStep[] = []): Likely {
	return { code, text, next };
}

export function inspect({ member }: Episode): NextStep {
	return { command: `longbow-mesh info ${shellWord(member.name)}`, about: 'its addresses and tags' };
}

export const RUN_DOCTOR: NextStep = { command: 'longbow-mesh doctor', about: 'check this node and its network' };

/** Formats an instant of the node's clock as RFC 3339. */
export function timeText(at: Instant, source: StatusSource): string {
	return rfc3339(source.wallMs(at));
}

/** Start of the window in which evidence counts as recent. */
export function recentSince(source: StatusSource): Instant {
	return source.now() - RECENT_MS;
}

/** Whether this node has received an ack since the suspicion. */
export function ackedSince(member: Member, suspected: StateEvent | undefined, source: StatusSource): boolean {
	return member.name !== source.config.name && suspected !== undefined && member.seenAt > suspected.at;
}

export function list(names: readonly string[]): string {
	if (names.length > 4) return listText(names);
	return names.length < 2 ? (names[0] ?? '') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}

/** An ack is slow if it takes this fraction of the timeout. */
export const SLOW_PART = 0.7;

export interface AckTimes {
	readonly fastest: number;
	readonly typical: number;
	readonly slowest: number;
}

/** The round-trip times in these events, and the latest one. */
export function ackTimes(recorded: Episode['recorded'], last: number | undefined): AckTimes | undefined {
	const times = recorded.flatMap((event) => {
		if (event.type !== 'probe') return [];
		const late = event.rttMs === undefined ? [] : [event.rttMs];
		return event.lastRttMs === undefined ? late : [...late, event.lastRttMs];
	});
	if (last !== undefined) times.push(last);
	times.sort((a, b) => a - b);
	const [fastest, typical, slowest] = [times[0], times[times.length >> 1], times.at(-1)];
	if (fastest === undefined || typical === undefined || slowest === undefined) return undefined;
	return { fastest, typical, slowest };
}

/** A sentence about the timeout for a member with this round trip; empty if that is the configured one. */
export function adaptedText(rttMs: number | undefined, { config }: StatusSource): string {
	const timeoutMs = adaptedTimeoutMs(config.ackTimeoutMs, rttMs ?? 0);
	return timeoutMs > config.ackTimeoutMs ? ` At this distance, the timeout adapts to ${rttText(timeoutMs)}.` : '';
}
