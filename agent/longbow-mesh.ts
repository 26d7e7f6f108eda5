// Entry point of the `longbow-mesh` program.

import { crash, main } from './cli/main.ts';

// If the reader of our output exits first, as `head` does, the command ends without an error.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
	if (error.code === 'EPIPE') process.exit(0);
	crash(error);
});
// A failed write to stderr cannot be reported anywhere.
process.stderr.on('error', () => undefined);
process.on('uncaughtException', crash);

process.exitCode = await main(process.argv.slice(2));
