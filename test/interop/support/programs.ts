// Detects third-party programs, and skips suites whose program is missing.

import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';
import { describe, it } from 'vitest';

/** The Debian package of each program. */
const PACKAGES = {
	serf: 'serf',
	'prometheus-alertmanager': 'prometheus-alertmanager',
	go: 'golang-go',
	haproxy: 'haproxy',
	named: 'bind9',
	nginx: 'nginx-light',
	nsupdate: 'dnsutils',
	promtool: 'prometheus',
} as const;

export type Program = keyof typeof PACKAGES;

const complained = new Set<string>();

/** A suite that needs a program from Debian. */
export function describeWith(program: Program, title: string, body: () => void): void {
	const install = `apt-get install -y --no-install-recommends ${PACKAGES[program]}`;
	describeUnless(isInstalled(program) ? undefined : `${program} is not installed: ${install}`, title, body);
}

/** Skips the suite with a warning if a prerequisite is missing. On CI it fails instead. */
export function describeUnless(missing: string | undefined, title: string, body: () => void): void {
	if (missing === undefined) {
		describe(title, body);
		return;
	}
	if (process.env.CI === 'true') {
		it(title, () => {
			throw new Error(missing);
		});
		return;
	}
	if (!complained.has(missing)) console.warn(`SKIPPED: ${missing}`);
	complained.add(missing);
	describe.skipIf(true)(title, body);
}

function isInstalled(program: Program): boolean {
	return (process.env.PATH ?? '').split(delimiter).some((directory) => {
		try {
			accessSync(join(directory, program), constants.X_OK);
			return true;
		} catch {
			return false;
		}
	});
}
