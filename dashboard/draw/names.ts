// Shortens member names while keeping the part that distinguishes them.

import type { Pen } from './types.ts';

/** Returns the common prefix up to its last separator, or '' if removing it would leave a name empty. */
export function commonPrefix(names: readonly string[]): string {
	const [first = '', ...others] = names;
	if (others.length === 0) return '';
	let length = first.length;
	for (const name of others) {
		let same = 0;
		while (same < length && name[same] === first[same]) same++;
		length = same;
	}
	const end = Math.max(...['-', '_', '.', ':', '/'].map((mark) => first.lastIndexOf(mark, length - 1)));
	return names.some((name) => name.length <= end + 1) ? '' : first.slice(0, end + 1);
}

/** Truncates the text from the left to fit the width, because member names usually differ at the end. */
export function fitted(pen: Pen, text: string, width: number): string {
	if (pen.measureText(text).width <= width) return text;
	const characters = [...text];
	for (let from = 1; from < characters.length; from++) {
		const rest = `…${characters.slice(from).join('')}`;
		if (pen.measureText(rest).width <= width) return rest;
	}
	return '';
}
