// The styled fragments of which a verdict consists.

import { countText } from '../../base/index.ts';

/** A text fragment, optionally with a style. */
export type Part = string | { readonly text: string; readonly tone: 'suspect' | 'dead' | 'strong' | 'member' };

export function member(text: string): Part {
	return { text, tone: 'member' };
}

export function dead(text: string): Part {
	return { text, tone: 'dead' };
}

export function suspect(count: number, word: string): Part {
	return { text: `${countText(count)} ${word}`, tone: 'suspect' };
}
