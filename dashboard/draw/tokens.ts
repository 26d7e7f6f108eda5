// The design tokens of tokens.css (colours and fonts), for use in canvas drawings.

export interface Tokens {
	readonly ground: string;
	readonly panel: string;
	readonly raised: string;
	readonly line: string;
	/** A stronger line, for borders of controls and hollow shapes. */
	readonly edge: string;
	readonly ink: string;
	readonly ink2: string;
	readonly ink3: string;
	readonly alive: string;
	/** Fill of alive members. Muted, so that problems stand out. */
	readonly aliveField: string;
	readonly suspect: string;
	/** The suspect colour for thin lines and marks. */
	readonly suspectMark: string;
	readonly suspectText: string;
	/** Text colour on a suspect background. */
	readonly onSuspect: string;
	readonly suspectWash: string;
	readonly dead: string;
	readonly deadWash: string;
	readonly left: string;
	/** Reserved for the frame around a playback. */
	readonly simulated: string;
	readonly sans: string;
	readonly mono: string;
}

/** Reads the tokens through `value`, which resolves a CSS variable such as `--alive-field`. */
export function readTokens(value: (variable: string) => string): Tokens {
	const read = (variable: string): string => value(variable).trim();
	return {
		ground: read('--ground'),
		panel: read('--panel'),
		raised: read('--raised'),
		line: read('--line'),
		edge: read('--edge'),
		ink: read('--ink'),
		ink2: read('--ink2'),
		ink3: read('--ink3'),
		alive: read('--alive'),
		aliveField: read('--alive-field'),
		suspect: read('--suspect'),
		suspectMark: read('--suspect-mark'),
		suspectText: read('--suspect-text'),
		onSuspect: read('--on-suspect'),
		suspectWash: read('--suspect-wash'),
		dead: read('--dead'),
		deadWash: read('--dead-wash'),
		left: read('--left'),
		simulated: read('--simulated'),
		sans: read('--sans'),
		mono: read('--mono'),
	};
}

/** A canvas font: `font(12, tokens.mono)`. */
export function font(px: number, face: string, weight: 400 | 600 = 400): string {
	return `${weight} ${px}px ${face}`;
}
