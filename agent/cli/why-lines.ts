// Formats the `why` output: conclusion, evidence (oldest first), state of this node, next steps.

import { durationText, scoreText, timesText, withAddr } from '../../src/base/index.ts';
import type { TimelineKind, TimelineLine, WhyDocument } from '../../src/status/index.ts';
import type { MemberState } from '../../src/swim/index.ts';
import { printable, type Terminal } from './terminal.ts';

/** Lines of evidence that are shown without --all. */
const USUAL_LINES = 24;

/** The document with only the newest evidence; `sinceMs` counts back from the requested time. */
export function newest(
	document: WhyDocument,
	{ sinceMs, all }: { readonly sinceMs: number | undefined; readonly all: boolean },
): WhyDocument {
	const end = document.asked?.at ?? document.observer.at;
	const from = sinceMs === undefined ? 0 : Date.parse(end) - sinceMs;
	const recent = document.timeline.filter(({ at }) => Date.parse(at) >= from);
	return { ...document, timeline: all ? recent : recent.slice(-USUAL_LINES) };
}

/** `addr` is added to the suggested commands. */
export function whyLines(document: WhyDocument, terminal: Terminal, addr?: string): string[] {
	const { timeline, likely } = document;
	const next = document.next.map((step) => ({ ...step, command: withAddr(step.command, addr) }));
	const lines = [
		isOver(document) ? pastHeadline(document, terminal) : headline(document, terminal),
		printable(terminal.localTimes(likely.text)),
	];
	if (timeline.length > 0) lines.push('', ...evidenceLines(timeline, terminal));
	lines.push('', localHealthLine(document));
	const width = Math.max(0, ...next.map(({ command }) => command.length)) + 3;
	for (const [index, { command, about }] of next.entries()) {
		lines.push(printable(`${index === 0 ? 'next: ' : '      '}${command.padEnd(width)}${about}`));
	}
	return lines;
}

function headline({ member, state, since, deadAt, observer }: WhyDocument, terminal: Terminal): string {
	const name = printable(member);
	const time = terminal.time(Date.parse(since));
	if (state === 'forgotten') return `${name} was a member once; this node has forgotten its details.`;
	if (state === 'left') return `${name} has left.`;
	if (state === 'suspect' && deadAt !== null) {
		const left = durationText(Date.parse(deadAt) - Date.parse(observer.at));
		const when = terminal.time(Date.parse(deadAt));
		return `${name} is ${terminal.word(state)}. It will be declared dead at ${when} (in ${left}) unless it refutes.`;
	}
	return state === 'alive' ? `${name} is alive.` : `${name} has been ${terminal.word(state)} since ${time}.`;
}

/** Whether the document describes the past, not the present. */
function isOver({ asked }: WhyDocument): boolean {
	const last = asked?.turns.at(-1);
	return asked !== undefined && (last === undefined || last.state === 'alive' || last.state === 'forgotten');
}

function pastHeadline({ member, state, asked }: WhyDocument, terminal: Terminal): string {
	const name = printable(member);
	const time = (at = ''): string => terminal.time(Date.parse(at));
	const end = asked?.turns.at(-1);
	if (end === undefined) return `${name} was ${state} at ${time(asked?.at)}.`;
	const turns = asked?.turns.slice(0, -1) ?? [];
	const forgotten = end.state === 'forgotten';
	if (turns.length === 0) return `${name} ${forgotten ? 'was forgotten' : 'came back'} at ${time(end.at)}.`;
	const states = turns.map(({ state: each, at }) => `${each === 'left' ? 'gone' : each} from ${time(at)}`);
	return `${name} was ${states.join(', ')}${forgotten ? ', and forgotten at' : ' to'} ${time(end.at)}.`;
}

function evidenceLines(timeline: readonly TimelineLine[], terminal: Terminal): string[] {
	const width = Math.max(...timeline.map(({ title }) => printable(title).length)) + 3;
	return timeline.map(({ at, kind, title, text }) => {
		const state = STATE_OF[kind];
		const glyph = state ? terminal.glyph(state) : kind === 'now' ? ' ' : '·';
		const line = `  ${terminal.time(Date.parse(at))}  ${glyph} ${printable(title).padEnd(width)}${printable(text)}`;
		return line.trimEnd();
	});
}

/** Kinds of evidence that show a state; the others get a dot. */
const STATE_OF: Partial<Record<TimelineKind, MemberState>> = {
	ack: 'alive',
	alive: 'alive',
	refuted: 'alive',
	suspect: 'suspect',
	confirmed: 'suspect',
	dead: 'dead',
	expected: 'dead',
	left: 'left',
};

function localHealthLine(document: WhyDocument): string {
	const { observer } = document;
	const { name, health, healthMax, stalls } = observer;
	const stalled = stalls === 0 ? 'never stalled' : `stalled ${timesText(stalls)}`;
	return `${isOver(document) ? 'this node now' : 'this node'}: ${printable(name)}, local health ${scoreText(health, healthMax)}, ${stalled}, ${probesText(observer)}`;
}

function probesText({ probes, probesFailed, probesIndirect = 0 }: WhyDocument['observer']): string {
	if (probes === 0) return 'no probes yet';
	if (probesIndirect === 0) return `${probesFailed} of ${probes} probes failed since its start`;
	return `${probesFailed + probesIndirect} of ${probes} probes got no direct ack since its start (${probesIndirect} answered through a helper or on TCP)`;
}
