// Parses the design tokens from tokens.css, for tests without a browser.

import { readTokens, type Tokens } from '../../../dashboard/draw/index.ts';
import CSS from '../../../dashboard/tokens.css?raw';

export function tokensOf(theme: 'dark' | 'light'): Tokens {
	const block = CSS.split('}').find((rule) => rule.includes(`[data-theme="${theme}"]`)) ?? '';
	const shared = CSS.split('}').find((rule) => /:root \{[^}]*--sans/.test(rule)) ?? '';
	return readTokens((variable) => {
		const value = new RegExp(`${variable}:\\s*([^;]+);`).exec(`${shared}${block}`)?.[1];
		if (value === undefined) throw new Error(`tokens.css does not set ${variable} for ${theme}`);
		return value;
	});
}
