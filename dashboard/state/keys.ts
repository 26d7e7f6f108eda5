// Maps keys to actions, and lists the shortcuts for the help dialog.

import type { View } from './route.ts';

export type Action =
	| { readonly do: 'find' | 'why' | 'pause' | 'theme' | 'utc' | 'copy' | 'help' | 'back' }
	| { readonly do: 'problem'; readonly step: -1 | 1 }
	| { readonly do: 'range'; readonly step: -1 | 1 }
	| { readonly do: 'view'; readonly view: View };

/** The fields of KeyboardEvent that shortcuts use. */
export interface KeyPress {
	readonly key: string;
	readonly ctrlKey: boolean;
	readonly metaKey: boolean;
	readonly altKey: boolean;
}

const KEYS: Readonly<Record<string, Action>> = {
	'/': { do: 'find' },
	j: { do: 'problem', step: 1 },
	k: { do: 'problem', step: -1 },
	w: { do: 'why' },
	'[': { do: 'range', step: 1 },
	']': { do: 'range', step: -1 },
	' ': { do: 'pause' },
	t: { do: 'theme' },
	u: { do: 'utc' },
	c: { do: 'copy' },
	'?': { do: 'help' },
	Escape: { do: 'back' },
};

const AFTER_G: Readonly<Record<string, View>> = {
	o: 'overview',
	s: 'service',
	m: 'members',
	r: 'ring',
	e: 'events',
	d: 'doctor',
};

/** The rows of the help dialog. */
export const KEY_HELP: readonly (readonly [keys: readonly string[], meaning: string])[] = [
	[['/'], 'find a member'],
	[['j', 'k'], 'next, previous problem; all members when there is none'],
	[['←', '↑', '↓', '→'], 'move within the focused member grid'],
	[['w'], 'why: show the evidence for the selected member'],
	[['g', 'o'], 'Overview; s Service, m Members, r Ring, e Events, d Doctor'],
	[['[', ']'], 'longer, shorter time range'],
	[['Space'], 'pause or resume the display'],
	[['t'], 'dark or light'],
	[['u'], 'local time or UTC'],
	[['c'], 'copy a link to this view'],
	[['?'], 'show this help'],
	[['Esc'], 'close, or clear the filter, zoom or selection'],
];

const G_WAITS_MS = 1_500;

/** Translates key presses into actions, including two-key sequences that start with `g`. */
export class Keyboard {
	#gUntil = 0;

	/** `letters` is false in text inputs and when shortcuts are disabled; then only Escape is handled. */
	press({ key, ctrlKey, metaKey, altKey }: KeyPress, nowMs: number, letters: boolean): Action | undefined {
		if (ctrlKey || metaKey || altKey) return undefined;
		if (!letters) return key === 'Escape' ? KEYS[key] : undefined;
		const afterG = nowMs < this.#gUntil ? AFTER_G[key] : undefined;
		this.#gUntil = 0;
		if (afterG) return { do: 'view', view: afterG };
		if (key === 'g') this.#gUntil = nowMs + G_WAITS_MS;
		return Object.hasOwn(KEYS, key) ? KEYS[key] : undefined;
	}
}
