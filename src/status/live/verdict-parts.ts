// A verdict, and the styled fragments of which it consists.

import { countText } from '../../base/index.ts';

/** Which rule the verdict comes from. */
export type VerdictKind =
	'loading' | 'disconnected' | 'split' | 'starting' | 'alone' | 'not-alive' | 'views-differ' | 'slow' | 'well';

/** A summary of cluster health, in fragments that a view can colour. */
export interface Verdict {
	readonly kind: VerdictKind;
	readonly line: readonly Part[];
	readonly detail: readonly Part[];
}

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
