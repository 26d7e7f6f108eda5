// Detects which peer implementations are installed.

import { spawnSync } from 'node:child_process';

/** The installed version of a peer, or how to install it. */
export type Found = { readonly version: string } | { readonly missing: string };

/** Returns the version of a Debian package, or undefined if it is not installed. */
export function packageVersion(name: string): string | undefined {
	// The output is `<name>\t<version>`.
	const asked = spawnSync('dpkg-query', ['--show', name], { encoding: 'utf8' });
	return asked.status === 0 ? asked.stdout.trim().split('\t')[1] : undefined;
}
