// Parses the `--tag k=v` flags that select members.

import type { Invocation } from './command.ts';
import { usageError } from './errors.ts';

export function tagFilters({ options }: Invocation, command: string): (readonly [string, string])[] {
	return ((options.tag as string[] | undefined) ?? []).map((text) => {
		const at = text.indexOf('=');
		if (at > 0) return [text.slice(0, at), text.slice(at + 1)];
		throw usageError(
			`--tag ${JSON.stringify(text)}: must be a tag and its value`,
			`longbow-mesh ${command} --tag zone=eu-1a`,
		);
	});
}
