// Builds the Go program in memberlist/ on demand. Its go.mod pins the memberlist version.

import { type SpawnSyncReturns, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { type Program, scratchDirectory } from './contender.ts';
import type { Found } from './found.ts';

const MODULE = 'github.com/hashicorp/memberlist';

export function findMemberlist(): Found {
	const version = go('list', '-m', '-f', '{{.Version}}', MODULE);
	if (version.status !== 0)
		return { missing: 'install the Go that test/support/peers/memberlist/go.mod names, or a newer one' };
	return { version: `${version.stdout.trim()}, ${go('env', 'GOVERSION').stdout.trim()}` };
}

/** @throws {Error} with the compiler output if the build fails. */
export function buildMemberlist(): Program {
	const command = join(scratchDirectory(), 'memberlist-nodes');
	// Git refuses to name the revision of a checkout that belongs to another user, as in a container job.
	const built = go('build', '-buildvcs=false', '-o', command, '.');
	if (built.status !== 0) throw new Error(`go build failed\n${built.stderr}`);
	return { command, args: [] };
}

/** Makes the program gossip every 25 ms instead of 200, which is how soon longbow-mesh repeats an update. */
export function withFastGossip(program: Program): Program {
	return { ...program, args: ['-gossip-interval', '25ms'] };
}

function go(...args: readonly string[]): SpawnSyncReturns<string> {
	return spawnSync('go', args, { cwd: join(process.cwd(), 'test/support/peers/memberlist'), encoding: 'utf8' });
}
