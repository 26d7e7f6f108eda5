// Replays a journal up to its end or an earlier point, and returns its log lines and the final state.

import { rfc3339 } from '../../src/base/index.ts';
import type { RingShare } from '../../src/ring/index.ts';
import { type MemberObject, memberObjects, type WhyDocument, whyDocument } from '../../src/status/index.ts';
import type { MemberState, MeshEvent } from '../../src/swim/index.ts';
import type { Terminal } from '../cli/terminal.ts';
import { textLine } from '../daemon/log-line.ts';
import { recordOf } from '../daemon/log-record.ts';
import { type Journal, JournalPlayer } from './journal-player.ts';

/** A time since the start of the file, or the first change of a member to a state. */
export type EndPoint = { readonly elapsedMs: number } | { readonly member: string; readonly state: MemberState };

export interface PlaybackOptions {
	/** Default: the end of the file. */
	readonly until?: EndPoint | undefined;
	/** Called for each event that the agent would have logged. */
	readonly onLine: (line: (terminal: Terminal) => string) => void;
}

/** The state of the node at the end point. */
export interface Playback {
	readonly self: string;
	/** The end point, RFC 3339. */
	readonly at: string;
	/** Time since the start of the file. */
	readonly elapsedMs: number;
	/** Records read; in formats 1 and 2, inputs executed. */
	readonly inputs: number;
	/** Equals `inputs`; in formats 1 and 2, the inputs up to the last verified checkpoint. */
	readonly checkedInputs: number;
	/** Whether `until` stopped the replay. */
	readonly reached: boolean;
	/** Whether the file ends without an end record. */
	readonly cut: boolean;
	/** Why the recording ended, if the replay reached its end. */
	readonly ended: string | null;
	readonly members: readonly MemberObject[];
	readonly shares: readonly RingShare[];
	why(name: string): WhyDocument | undefined;
}

/** @throws {CliError} if the file is not a journal or is damaged. */
export function playJournal(journal: Journal, { until, onLine }: PlaybackOptions): Playback {
	const player = new JournalPlayer(journal, until && 'elapsedMs' in until ? until.elapsedMs : undefined);
	let reached = false;
	while (!reached) {
		const events = player.step();
		if (events === undefined) break;
		for (const event of events) log(player, event, onLine);
		reached = until !== undefined && isReached(until, player.elapsedMs, events);
	}
	const { source, elapsedMs, progress, ended, hasStarted } = player;
	return {
		self: source.config.name,
		at: rfc3339(source.wallMs(source.now())),
		elapsedMs,
		inputs: progress.inputs,
		checkedInputs: progress.checkedInputs,
		reached,
		cut: !reached && ended === undefined,
		ended: ended ?? null,
		members: hasStarted ? memberObjects(source) : [],
		shares: source.ring.shares(),
		why: (name) => (hasStarted ? whyDocument(source, name) : undefined),
	};
}

function isReached(until: EndPoint, elapsedMs: number, events: readonly MeshEvent[]): boolean {
	if ('elapsedMs' in until) return elapsedMs >= until.elapsedMs;
	return events.some(
		(event) => event.type === 'state' && event.to === until.state && event.member.name === until.member,
	);
}

function log({ source }: JournalPlayer, event: MeshEvent, onLine: PlaybackOptions['onLine']): void {
	const record = recordOf(event, source);
	if (record) onLine((terminal) => textLine(record, source.wallMs(event.at), terminal));
}
