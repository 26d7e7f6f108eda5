// The versions of Serf that suites run with: Debian's, and the newest one as a Go module.

import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll } from 'vitest';
import { describeUnless, describeWith } from './programs.ts';
import { DEBIAN_SERF, useSerf } from './serf-agent.ts';

/** The Go module whose go.mod pins the Serf version. */
const MODULE = fileURLToPath(new URL('../peers', import.meta.url));

/** Path of the binary that Go builds and caches. Undefined if Go is missing or too old. */
const newest = await promisify(execFile)('go', ['tool', '-n', 'serf'], { cwd: MODULE }).then(
	({ stdout }) => stdout.trim(),
	() => undefined,
);

/** A suite that runs with Debian's Serf, and again with the newest one. */
export function describeWithSerfs(title: string, body: () => void): void {
	describeWith('serf', title, body);
	const missing =
		'the newest Serf is missing: run `go tool -n serf` in test/interop/peers, with the Go that its go.mod names';
	describeUnless(newest ? undefined : missing, `${title}, newest Serf`, () => {
		beforeAll(() => useSerf(newest!));
		afterAll(() => useSerf(DEBIAN_SERF));
		body();
	});
}
