// Handles shell syntax in values that no shell has processed: `~`, variables and comments.

import { withoutSecrets } from '../../src/redaction/index.ts';
import type { Given, Kind } from './kinds.ts';

const PLACEHOLDER = /\$\{[^{}]{1,80}\}|\$\([^()]{1,80}\)|\$[A-Z_]\w{1,80}|\{\{[^{}]{1,80}\}\}|%[A-Z_]{3,80}%/;

/** Replaces the leading `~` of a path. */
export function withHome(given: Given, { isPath }: Kind<unknown>, home: string | undefined): Given {
	return isPath && home && typeof given === 'string' ? given.replace(/^~(?=\/|$)/, () => home) : given;
}

/** Explains syntax that is taken literally. It is not an error, because the literal text may be intended. */
export function literalSyntax(given: Given, kind: Kind<unknown>, isVariable: boolean): string | undefined {
	if (kind.isCommand) return undefined;
	const text = typeof given === 'string' ? given : Object.values(given).join();
	const [placeholder] = PLACEHOLDER.exec(text) ?? [];
	if (placeholder) {
		// It may be a part of a password.
		const shown = withoutSecrets(text).includes(placeholder) ? placeholder : 'a variable in it';
		return `${shown} is not expanded; write the value itself, or set it from a shell`;
	}
	if (kind.isPath && text.startsWith('~')) return '~ is read as the name of a directory; write an absolute path';
	// systemd and `docker --env-file` pass on a comment that follows a value, and so does a block of YAML.
	const isBlock = typeof given === 'string' && given.includes('\n');
	if ((isVariable || isBlock) && /^#\s|\s#/.test(text))
		return 'the text after # is part of the value; put comments on their own line';
	return undefined;
}
