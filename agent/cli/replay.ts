// The `replay` command: replays the journal of a node and shows what it knew at any point in time.

import { durationText, rfc3339 } from '../../src/base/index.ts';
import { PLAYBACK_SPEEDS, withoutKubectl } from '../../src/status/index.ts';
import { type MemberState, STATE_NAMES } from '../../src/swim/index.ts';
import { duration, integer, readValue } from '../config/index.ts';
import { fileChunks } from '../playback/file-chunks.ts';
import type { Journal } from '../playback/journal-player.ts';
import type { EndPoint, Playback } from '../playback/play-journal.ts';
import type { Command, Invocation } from './command.ts';
import { CliError, usageError, warn } from './errors.ts';
import { memberColumns } from './member-rows.ts';
import { noMember } from './no-member.ts';
import { pastTime } from './past-time.ts';
import { interruptible } from './signals.ts';
import { tableLines } from './table.ts';
import { select, type View } from './view.ts';
import { whyLines } from './why-lines.ts';

const LONGEST_MS = 3_650 * 86_400_000;

export const replay: Command = {
	name: 'replay',
	group: 'run',
	summary: 'replay the journal of a node: what it knew at any time, and why',
	args: '<file>',
	argValues: 'file',
	examples: [
		['longbow-mesh replay node.lbj', 'print all events, and the members at the end'],
		['longbow-mesh replay node.lbj --until suspect:longbow-17', 'stop at that event'],
		['longbow-mesh replay node.lbj --until 4m12s --why longbow-17', 'explain the state of a member at that time'],
		['longbow-mesh replay node.lbj --open', 'show it in the dashboard, with playback controls'],
		['longbow-mesh agent --journal node.lbj', 'record a journal'],
	],
	options: [
		{
			flags: '--until <point>',
			about: 'stop at a time since the start (4m12s), a time of day (23:31:06), or an event (suspect:longbow-17)',
		},
		{ flags: '--why <member>', about: 'explain the state of this member at the end point' },
		{ flags: '--open', about: 'show it in the dashboard, on a free port of localhost, until Ctrl-C' },
		{ flags: '--speed <n>', about: 'with --open: playback speed, 1 to 100 times (default 1)' },
	],
	exitOne:
		'the file is not a journal or is damaged, the end point is never reached, or the replay differs from the recording',
	async run(invocation) {
		const { args, options, terminal, json } = invocation;
		const path = args[0] ?? '';
		const why = typeof options.why === 'string' ? options.why : undefined;
		if (options.speed !== undefined && options.open !== true)
			throw usageError('--speed needs --open', 'longbow-mesh replay node.lbj --open --speed 10');
		const { loadJournal } = await import('../playback/journal-player.ts');
		const isReread = options.open === true || String(options.until).includes(':');
		using chunks = fileChunks(path, isReread);
		const journal = await loadJournal(chunks);
		const until =
			typeof options.until === 'string' ? await untilOf(options.until, journal, options.utc === true) : undefined;
		if (options.open === true) return await openJournal(journal, until, why, invocation);
		const { playJournal } = await import('../playback/play-journal.ts');
		const playback = playJournal(journal, {
			until: until?.point,
			onLine: (line) => {
				if (!json) terminal.out(line(terminal));
			},
		});
		if (until && !playback.reached) throw notReached(playback, until, String(options.until));
		if (playback.cut)
			warn(
				[`the journal is incomplete after ${journal.unit} ${playback.inputs}: its node was killed or is still writing`],
				terminal,
			);
		const explained = why === undefined ? undefined : explain(playback, why);
		if (json) terminal.json({ ...documentOf(playback), ...(explained && { why: explained }) });
		else printEnd(journal, playback, explained, invocation);
		return 0;
	},
};

interface Until {
	readonly text: string;
	readonly point: EndPoint;
}

/** Serves the dashboard instead of printing; playback starts at the end point, if one is given. */
async function openJournal(
	journal: Journal,
	until: Until | undefined,
	why: string | undefined,
	{ options, ...rest }: Invocation,
): Promise<number> {
	const { least, most } = PLAYBACK_SPEEDS;
	const speed = readValue('--speed', String(options.speed ?? least), integer(least, most));
	const [{ playJournal }, { journalPlayable }, { openPlayback }] = await Promise.all([
		import('../playback/play-journal.ts'),
		import('../playback/journal-playable.ts'),
		import('../playback/serve.ts'),
	]);
	const point = playJournal(journal, { until: until?.point, onLine: () => undefined });
	if (until && !point.reached) throw notReached(point, until, String(options.until));
	if (why !== undefined) explain(point, why);
	const playable = journalPlayable(journal);
	const start = { ...(until && { startMs: point.elapsedMs }), ...(why !== undefined && { member: why }) };
	await interruptible((stop) => openPlayback(playable, { ...rest, ...start, speed, stop }));
	return 0;
}

async function untilOf(text: string, journal: Journal, utc: boolean): Promise<Until> {
	const [word, name] = [text.slice(0, text.indexOf(':')), text.slice(text.indexOf(':') + 1)];
	const state = STATE_NAMES.find((each: MemberState) => each === word);
	if (state && name !== '') return { text: `before ${name} was ${state}`, point: { member: name, state } };
	if (/^\D.*:/.test(text))
		throw usageError(
			`--until ${JSON.stringify(text)}: must be a time, or a state (${STATE_NAMES.join(', ')}) and a member`,
			'longbow-mesh replay node.lbj --until suspect:longbow-17',
		);
	const elapsedMs = text.includes(':')
		? await elapsedAt(text, journal, utc)
		: readValue('--until', text, duration(0, LONGEST_MS));
	return { text: `before --until ${text}`, point: { elapsedMs } };
}

/** Converts a timestamp, or the last occurrence of a time of day, to the time since the start of the journal. */
async function elapsedAt(text: string, journal: Journal, utc: boolean): Promise<number> {
	const { playJournal } = await import('../playback/play-journal.ts');
	const end = playJournal(journal, { onLine: () => undefined });
	const endMs = Date.parse(end.at);
	const startMs = endMs - Math.floor(end.elapsedMs);
	const time = pastTime(endMs, utc).parse(text);
	if ('value' in time && time.value >= startMs) return time.value - startMs;
	throw usageError(
		`--until ${JSON.stringify(text)}: must be a time within the journal, from ${rfc3339(startMs)} to ${end.at}; a time of day is local unless --utc is given`,
		`longbow-mesh replay <file> --until ${end.at}`,
	);
}

function notReached({ elapsedMs }: Playback, { text }: Until, given: string): CliError {
	return new CliError(`the journal ends at ${durationText(elapsedMs)}, ${text}`, {
		code: 'NOT_REACHED',
		hints: [`longbow-mesh replay without --until ${given}`],
	});
}

function explain(playback: Playback, name: string): NonNullable<ReturnType<Playback['why']>> {
	const document = playback.why(name);
	if (document) return document;
	throw noMember(
		name,
		playback.members.map(({ ID }) => ID),
		'replay <file> --why',
	);
}

function documentOf({ why, ...facts }: Playback): object {
	return { schema: 1, ...facts };
}

function printEnd(
	{ unit }: Journal,
	playback: Playback,
	explained: ReturnType<Playback['why']>,
	{ terminal }: Invocation,
): void {
	const { self, members, shares, at, inputs, checkedInputs, elapsedMs, ended } = playback;
	const view: View = {
		self,
		members,
		shares: new Map(shares.map(({ member, share }) => [member, share])),
		measured: new Map(),
	};
	const rows = select(view, { state: undefined, tags: [], output: 'usual', sort: 'worst', header: true });
	terminal.out('');
	for (const line of tableLines(memberColumns('past', Date.parse(at)), rows, terminal)) terminal.out(line);
	if (explained) for (const line of ['', ...whyLines(withoutKubectl(explained), terminal)]) terminal.out(line);
	const count = inputs.toLocaleString('en-US');
	const checked = checkedInputs.toLocaleString('en-US');
	const verified = unit === 'input' ? `; verified up to input ${checked}, the last checkpoint` : '';
	terminal.note(`${count} ${unit}s in ${durationText(elapsedMs)} of ${self}${verified}.`);
	if (ended !== null && !ended.startsWith('closed')) terminal.note(`The recording ends there: ${ended}.`);
}
