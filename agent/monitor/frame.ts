// Renders a frame of the monitor. A pure function of the state, the terminal size and the time.

import { type Clock, plural } from '../../src/base/index.ts';
import type { LiveSnapshot } from '../../src/status/index.ts';
import { ageText } from '../cli/member-rows.ts';
import { gridLines, headerRow, inOrder, memberRow, rowLayout, STATE_COLUMNS, stateOf } from './members.ts';
import { eventLines, panelLines } from './panels.ts';
import { type MonitorState, nodeTime, selectedIndex, shown } from './state.ts';
import { cutLine, fitted, type Line, line, painted, piece, spread, stateWord } from './text.ts';
import { verdictLines } from './verdict.ts';

export interface Size {
	readonly columns: number;
	readonly rows: number;
}

/** Below this width, only the most important information is shown. */
const NARROW = 60;
/** Larger clusters are shown as a grid instead of one row per member. */
const GRID_ABOVE = 500;
const EVENTS_MAX = 6;
const GRID_EVENTS = 2;
const RULE = '─';

/** At most `size.rows` lines that fit the width. `now`: local time in milliseconds since 1970. */
export function frame(state: MonitorState, size: Size, now: number, clock: Clock): Line[] {
	const snapshot = shown(state);
	const lines =
		size.columns < NARROW
			? narrowFrame(state, snapshot, size, now, clock)
			: wideFrame(state, snapshot, size, now, clock);
	const kept = lines.slice(0, size.rows).map((each) => cutLine(each, size.columns));
	if (!state.lost) return kept;
	const [, ...rest] = kept;
	return [lostLine(state, size, now, clock), ...rest.map((each) => painted(each, 'dim', 0))];
}

function lostLine({ snapshot, updatedAt }: MonitorState, { columns }: Size, now: number, clock: Clock): Line {
	const when = clock.second(snapshot.at);
	const text = ` No update from ${snapshot.node.name} for ${ageText(now - updatedAt - 500)}. This is the state at ${when}.`;
	return [piece(fitted(text, columns).trimEnd(), 'boldYellow')];
}

function wideFrame(state: MonitorState, snapshot: LiveSnapshot, size: Size, now: number, clock: Clock): Line[] {
	const { columns, rows } = size;
	const rule: Line = [piece(` ${RULE.repeat(Math.max(0, columns - 2))}`, 'dim')];
	const top = [titleLine(state, snapshot, columns, now, clock), ...verdictRows(state, snapshot, now, clock), rule];
	const foot = footLine(state);
	const room = rows - top.length - 1;
	if (state.panel !== 'members') {
		const all = panelLines(state, snapshot, columns, clock);
		return [...top, ...filled(scrolled(all, state.scroll, room), room), foot];
	}
	const isLarge = snapshot.members.length > GRID_ABOVE;
	const max = isLarge ? GRID_EVENTS : EVENTS_MAX;
	const events = Math.max(0, Math.min(max, Math.floor(rows / 4), snapshot.events.length));
	const body = room - (events > 0 ? events + 1 : 0);
	const table = isLarge ? field(state, snapshot, columns, body, now) : memberTable(state, snapshot, columns, body, now);
	const log = events > 0 ? [rule, ...eventLines(snapshot, clock, events)] : [];
	return [...top, ...filled(table, body), ...log, foot];
}

function titleLine(state: MonitorState, { node }: LiveSnapshot, columns: number, now: number, clock: Clock): Line {
	const cluster = node.cluster === '' ? '' : `  ${node.cluster}`;
	return spread(
		line(` longbow-mesh${cluster}      seen from ${node.name}`),
		[piece(`${liveText(state, now, clock)} `)],
		columns,
	);
}

/** `Live 14:02:34`, or `Paused 12s, 3 new events`. */
function liveText(state: MonitorState, now: number, clock: Clock): string {
	const { held, snapshot } = state;
	if (!held) return `Live ${clock.second(nodeTime(state, now))}`;
	const newEvents = snapshot.events.filter(({ seq }) => seq > held.snapshot.seq).length;
	return `Paused ${ageText(now - held.since - 500)}, ${plural(newEvents, 'new event')}`;
}

/** The health summary and the next expected change. Always two lines, so that the table does not shift. */
function verdictRows(state: MonitorState, snapshot: LiveSnapshot, now: number, clock: Clock): Line[] {
	const { line: summary, detail } = verdictLines(snapshot, nodeTime(state, now), clock);
	return [[piece(' '), ...summary], state.lost ? [] : [piece(' '), ...detail]];
}

function footLine({ isTyping, find, panel }: MonitorState): Line {
	if (isTyping) return [piece(` /${find}_`, 'bold'), piece('   Enter keep filter  Esc show all')];
	if (panel !== 'members')
		return line(' ↑↓ scroll  Esc back  m members  r ring  e events  d doctor  Space pause  ? keys  q');
	const filter = find === '' ? '/find' : `/${find}  Esc show all`;
	return line(` ${filter}  ↑↓ select  Enter why  r ring  e events  d doctor  Space pause  ? keys  q`);
}

function memberTable(state: MonitorState, snapshot: LiveSnapshot, columns: number, rows: number, now: number): Line[] {
	const all = inOrder(snapshot.members, state.find);
	if (all.length === 0) return [line(`   No member matches "${state.find}". Press Esc to show all.`)];
	const layout = rowLayout(all, columns);
	return [headerRow(layout), ...selectable(state, snapshot, all, layout, { columns, rows: rows - 1, now })];
}

/** The rows around the selected one, and the number of hidden ones. */
function selectable(
	state: MonitorState,
	snapshot: LiveSnapshot,
	all: LiveSnapshot['members'],
	layout: ReturnType<typeof rowLayout>,
	{ columns, rows, now }: Size & { readonly now: number },
): Line[] {
	const at = selectedIndex(state, all);
	const fits = all.length <= rows ? rows : Math.max(1, rows - 1);
	const first = Math.max(0, Math.min(at - fits + 1, all.length - fits));
	const time = { now: nodeTime(state, now), self: snapshot.node.name };
	const lines = all.slice(first, first + fits).map((member, i) => {
		const row = memberRow(member, layout, time);
		return first + i === at ? painted([piece(' > '), ...withoutMargin(row)], 'reverse', columns) : row;
	});
	const more = all.length - fits;
	return more > 0 ? [...lines, line(`   …  ${more} more`)] : lines;
}

/** The row without its three leading spaces. */
function withoutMargin([head, ...rest]: Line): Line {
	return head === undefined ? [] : [{ ...head, text: head.text.slice(3) }, ...rest];
}

function field(state: MonitorState, snapshot: LiveSnapshot, columns: number, rows: number, now: number): Line[] {
	const all = inOrder(snapshot.members, state.find);
	const listed = state.find === '' ? all.filter((member) => stateOf(member) !== 'alive') : all;
	const room = Math.max(1, Math.floor(rows / 4));
	const layout = rowLayout(listed.slice(0, room), columns);
	const table = listed.length === 0 ? [] : selectable(state, snapshot, listed, layout, { columns, rows: room, now });
	const space = rows - table.length - 1;
	const { lines, shared } = gridLines(snapshot.members, columns - 2, space);
	const marks = shared === 1 ? 'one mark each' : `${shared} per mark (worst shown)`;
	const count = snapshot.members.length.toLocaleString('en');
	return [...table, line(` ${count} members by zone and name, ${marks}: · alive  ? suspect  x dead  - left`), ...lines];
}

function narrowFrame(
	state: MonitorState,
	snapshot: LiveSnapshot,
	{ columns, rows }: Size,
	now: number,
	clock: Clock,
): Line[] {
	const head = spread(line(` ${snapshot.node.name}`), [piece(`${liveText(state, now, clock)} `)], columns);
	const summary: Line = [piece(' '), ...verdictLines(snapshot, nodeTime(state, now), clock).line];
	const room = Math.max(0, rows - 4);
	if (state.panel !== 'members') {
		const text = scrolled(panelLines(state, snapshot, columns, clock), state.scroll, room + 1);
		return [head, summary, ...filled(text, room + 1), line(' Esc back  ? keys  q')];
	}
	const all = inOrder(snapshot.members, state.find);
	const at = selectedIndex(state, all);
	const first = Math.max(0, Math.min(at - room + 1, all.length - room));
	const widest = Math.max(...all.map(({ ID }) => [...ID].length));
	const name = Math.max(1, Math.min(widest, columns - 3 - 2 - STATE_COLUMNS));
	const members = all
		.slice(first, first + room)
		.map(
			(member, i): Line => [
				piece(first + i === at ? ' > ' : '   '),
				piece(`${fitted(member.ID, name)}  `),
				...stateWord(stateOf(member), STATE_COLUMNS),
			],
		);
	return [
		head,
		summary,
		...filled(members, room),
		...eventLines(snapshot, clock, 1),
		line(' ↑↓ select  Enter why  ? keys  q'),
	];
}

function scrolled(lines: readonly Line[], from: number, rows: number): Line[] {
	const first = Math.max(0, Math.min(from, lines.length - rows));
	return lines.slice(first, first + rows);
}

function filled(lines: readonly Line[], rows: number): Line[] {
	const kept = lines.slice(0, Math.max(0, rows));
	return [...kept, ...Array.from({ length: Math.max(0, rows - kept.length) }, () => line(''))];
}
