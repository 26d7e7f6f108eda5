// The state of the monitor and how keys change it, independent of the terminal.

import type { LiveDocument } from '../../src/serve/actions/index.ts';
import { fold, type LiveSnapshot } from '../../src/status/index.ts';
import { inOrder } from './members.ts';

export type Panel = 'members' | 'ring' | 'events' | 'doctor' | 'why' | 'keys';

export interface MonitorState {
	/** The last snapshot from the node. */
	readonly snapshot: LiveSnapshot;
	/** Local time at which it arrived. */
	readonly updatedAt: number;
	/** Whether the agent has stopped answering. */
	readonly lost: boolean;
	/** The snapshot that is shown while paused, and the local time of the pause. */
	readonly held: { readonly snapshot: LiveSnapshot; readonly since: number } | undefined;
	readonly panel: Panel;
	/** ID of the selected member; undefined = the first. */
	readonly selected: string | undefined;
	readonly find: string;
	readonly isTyping: boolean;
	/** First visible line of a text panel. */
	readonly scroll: number;
	/** The request of the panel to the agent, and the answer once it has arrived. */
	readonly answer: { readonly about: string; readonly lines: readonly string[] | undefined } | undefined;
}

export function firstState(snapshot: LiveSnapshot, now: number): MonitorState {
	return {
		snapshot,
		updatedAt: now,
		lost: false,
		held: undefined,
		panel: 'members',
		selected: undefined,
		find: '',
		isTyping: false,
		scroll: 0,
		answer: undefined,
	};
}

export function applyUpdate(state: MonitorState, document: LiveDocument, now: number): MonitorState {
	const known = { ...state, updatedAt: now, lost: false };
	if ('snapshot' in document) return { ...known, snapshot: document.snapshot };
	if ('delta' in document) return { ...known, snapshot: fold(state.snapshot, document.delta) };
	return { ...known, snapshot: { ...state.snapshot, at: document.beat.at } };
}

/** The snapshot to draw: the current one, or the paused one. */
export function shown({ held, snapshot }: MonitorState): LiveSnapshot {
	return held?.snapshot ?? snapshot;
}

/** The time of the node, for countdowns. Stops while paused. */
export function nodeTime(state: MonitorState, now: number): number {
	if (state.held) return state.held.snapshot.at;
	return state.snapshot.at + (state.lost ? 0 : now - state.updatedAt);
}

/** An action that a key triggers outside the monitor's state. */
export type Effect =
	{ readonly type: 'quit' } | { readonly type: 'why'; readonly member: string } | { readonly type: 'doctor' };

export interface Pressed {
	readonly state: MonitorState;
	readonly effect?: Effect;
}

const PANELS: Readonly<Record<string, Panel>> = { m: 'members', r: 'ring', e: 'events', d: 'doctor', '?': 'keys' };
const PAGE = 10;

/** `key`: a character, or `up down pageup pagedown home return escape backspace ctrl-c`. `now` is local time. */
export function press(state: MonitorState, key: string, now: number): Pressed {
	if (key === 'ctrl-c') return { state, effect: { type: 'quit' } };
	if (state.isTyping) return { state: typed(state, key) };
	const panel = PANELS[key];
	if (panel !== undefined) return open(state, panel);
	switch (key) {
		case 'q':
			return { state, effect: { type: 'quit' } };
		case 'escape':
			return { state: { ...state, panel: 'members', find: '', scroll: 0 } };
		case '/':
			return { state: { ...state, panel: 'members', isTyping: true, find: '' } };
		case ' ':
			return { state: { ...state, held: state.held ? undefined : { snapshot: state.snapshot, since: now } } };
		case 'return':
			return explain(state);
		default:
			return { state: moved(state, key) };
	}
}

function open(state: MonitorState, panel: Panel): Pressed {
	const next = { ...state, panel, scroll: 0 };
	if (panel !== 'doctor') return { state: next };
	return { state: { ...next, answer: { about: 'doctor', lines: undefined } }, effect: { type: 'doctor' } };
}

function explain(state: MonitorState): Pressed {
	const member = chosen(state)?.ID;
	if (member === undefined) return { state };
	const next: MonitorState = { ...state, panel: 'why', scroll: 0, answer: { about: member, lines: undefined } };
	return { state: next, effect: { type: 'why', member } };
}

function typed(state: MonitorState, key: string): MonitorState {
	const { find } = state;
	if (key === 'return') return { ...state, isTyping: false, selected: undefined };
	if (key === 'escape') return { ...state, isTyping: false, find: '', selected: undefined };
	if (key === 'backspace') return { ...state, find: [...find].slice(0, -1).join('') };
	return [...key].length === 1 && find.length < 64 ? { ...state, find: find + key, selected: undefined } : state;
}

const STEPS: Readonly<Record<string, number>> = {
	up: -1,
	k: -1,
	down: 1,
	j: 1,
	pageup: -PAGE,
	pagedown: PAGE,
	home: Number.NEGATIVE_INFINITY,
};

function moved(state: MonitorState, key: string): MonitorState {
	const step = STEPS[key];
	if (step === undefined) return state;
	if (state.panel !== 'members') return { ...state, scroll: Math.max(0, state.scroll + step) };
	const rows = inOrder(shown(state).members, state.find);
	const at = selectedIndex(state, rows);
	const to = rows[Math.min(rows.length - 1, Math.max(0, at + step))];
	return { ...state, selected: to?.ID };
}

/** The selected member. */
export function chosen(state: MonitorState): LiveSnapshot['members'][number] | undefined {
	const rows = inOrder(shown(state).members, state.find);
	return rows[selectedIndex(state, rows)];
}

/** The first row if the selected member is not among them. */
export function selectedIndex({ selected }: MonitorState, rows: LiveSnapshot['members']): number {
	const at = rows.findIndex(({ ID }) => ID === selected);
	return Math.max(0, at);
}
