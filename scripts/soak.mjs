// Runs the layer `soak`, the long forms of the tests in `interop` that have one, and then `soak:everything`.
//   npm run soak -- [--minutes 30] [--seed 1]     the options are those of `soak:everything`

import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { exitOnHelp } from './help.mjs';

/** Ends this process if the script fails. */
function run(script, args, env = process.env) {
	const path = fileURLToPath(new URL(script, import.meta.url));
	const { status } = spawnSync(process.execPath, [path, ...args], { stdio: 'inherit', env });
	if (status !== 0) process.exit(status ?? 1);
}

function runTests(...selection) {
	const env = { ...process.env, LONGBOW_SOAK: '1' };
	run('../node_modules/vitest/vitest.mjs', ['run', '--no-file-parallelism', ...selection], env);
}

exitOnHelp(import.meta.url);
await import('./prepare.mjs');
runTests('--project', 'soak');
runTests('--project', 'interop', '-t', 'no line in the log|is quiet|^soak');
run('run-ts.mjs', ['test/soak', 'everything', ...process.argv.slice(2)]);
