// Defines suites that need network namespaces.

import { describe, it } from 'vitest';
import { missingRequirement } from './requirements.ts';

let complained = false;

/** Skips the suite with a warning if namespaces are unavailable. On CI it fails instead. */
export function describeInNamespaces(title: string, body: () => void): void {
	const complaint = missingRequirement();
	if (complaint === undefined) {
		describe(title, body);
		return;
	}
	if (process.env.CI === 'true') {
		it(title, () => {
			throw new Error(complaint);
		});
		return;
	}
	if (!complained) console.warn(`SKIPPED: ${complaint}`);
	complained = true;
	describe.skipIf(true)(title, body);
}
