// Defines suites that need network namespaces.

import { spawnSync } from 'node:child_process';
import { describe, it } from 'vitest';

let complained = false;

/** Skips the suite with a warning if namespaces are unavailable. On CI it fails instead. */
export function describeInNamespaces(title: string, body: () => void): void {
	const complaint = missing();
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

function missing(): string | undefined {
	if (process.platform !== 'linux' || process.getuid?.() !== 0) return 'network namespaces need root on Linux';
	for (const [program, debianPackage] of [
		['ip', 'iproute2'],
		['nft', 'nftables'],
	] as const) {
		const { error } = spawnSync(program, ['-V']);
		if (error) return `${program} is not installed: apt-get install -y --no-install-recommends ${debianPackage}`;
	}
	return refused();
}

/** Tries to create a namespace, since root in a container may lack the capability. */
function refused(): string | undefined {
	const name = `longbow-${process.pid}-trial`;
	const { status, stderr } = spawnSync('ip', ['netns', 'add', name], { encoding: 'utf8' });
	spawnSync('ip', ['netns', 'delete', name]);
	return status === 0 ? undefined : `network namespaces cannot be made here: ${stderr.trim()}`;
}
