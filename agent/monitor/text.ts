// Lines of the monitor: pieces of text with a style, so that widths can be measured before colours are added.

import { durationText } from '../../src/base/index.ts';
import type { MemberState } from '../../src/swim/index.ts';
import { GLYPHS, type Paint, printable, STATE_PAINT } from '../cli/terminal.ts';

export interface Piece {
	readonly text: string;
	readonly paint?: Paint | undefined;
}

export type Line = readonly Piece[];

export function piece(text: string, paint?: Paint): Piece {
	return { text: printable(text), paint };
}

export function line(...texts: readonly string[]): Line {
	return texts.map((text) => piece(text));
}

/** `◐ suspect`, padded to a width. */
export function stateWord(state: MemberState, columns: number): Piece[] {
	return [stateGlyph(state), { text: ` ${state}`.padEnd(columns - 1), paint: STATE_PAINT[state].word }];
}

export function stateGlyph(state: MemberState): Piece {
	return { text: GLYPHS[state], paint: STATE_PAINT[state].glyph };
}

/** The text in exactly this width, truncated with `…`. */
export function fitted(text: string, columns: number): string {
	const shown = [...printable(text)];
	if (shown.length <= columns) return shown.join('') + ' '.repeat(columns - shown.length);
	return columns < 1 ? '' : `${shown.slice(0, columns - 1).join('')}…`;
}

/** The text aligned to the right. */
export function right(text: string, columns: number): string {
	return ' '.repeat(Math.max(0, columns - [...text].length)) + text;
}

export function widthOf(pieces: Line): number {
	return pieces.reduce((sum, { text }) => sum + [...text].length, 0);
}

/** The line in at most this width, truncated with `…`. */
export function cutLine(pieces: Line, columns: number): Line {
	const kept: Piece[] = [];
	let left = columns;
	for (const { text, paint } of pieces) {
		const width = [...text].length;
		const isLast = width > left;
		kept.push({ text: isLast ? fitted(text, left) : text, paint });
		left -= width;
		if (isLast) break;
	}
	return kept;
}

/** Wraps the text between words; continuation lines are indented. */
export function wrapped(text: string, columns: number): string[] {
	const shown = printable(text);
	const wanted = `${/^ */.exec(shown)?.[0] ?? ''}  `;
	const indent = wanted.length * 2 < columns ? wanted : '';
	const lines: string[] = [];
	let rest = shown;
	while ([...rest].length > columns) {
		const characters = [...rest];
		const gap = characters.lastIndexOf(' ', columns);
		const at = Math.max(1, gap > indent.length ? gap : columns);
		lines.push(characters.slice(0, at).join(''));
		rest = indent + characters.slice(at).join('').trimStart();
	}
	return [...lines, rest];
}

/** Remaining time in tenths of a second, so that the width does not change. */
export function countdown(ms: number): string {
	const left = Math.max(0, ms);
	return left < 59_950 ? `${(left / 1_000).toFixed(1)}s` : durationText(left);
}

/** One part aligned left, one right. The left part is truncated if necessary. */
export function spread(left: Line, end: Line, columns: number): Line {
	const room = Math.max(0, columns - widthOf(end) - 1);
	const head = cutLine(left, room);
	return [...head, piece(' '.repeat(Math.max(1, columns - widthOf(head) - widthOf(end)))), ...end];
}

/** The whole line in one style. */
export function painted(pieces: Line, paint: Paint, columns: number): Line {
	const text = pieces.map((each) => each.text).join('');
	return [{ text: text + ' '.repeat(Math.max(0, columns - [...text].length)), paint }];
}
