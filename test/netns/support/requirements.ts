// Checks whether this machine can create network namespaces and filter their traffic.

import { spawnSync } from 'node:child_process';

/** Says what is missing, or returns undefined. */
export function missingRequirement(): string | undefined {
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
