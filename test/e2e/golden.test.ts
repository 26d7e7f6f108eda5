// Compares a real agent's output with test/golden/cli (`npx vitest run --project e2e test/e2e/golden.test.ts -u`
// updates it).

import { it } from 'vitest';
import { expectGolden } from '../golden/cli/golden.ts';
import { BINARY, cliEnv } from '../support/cli.ts';
import { freePort } from '../support/ports.ts';
import { runInTest } from '../support/run-in-test.ts';

/** Runs the binary until its output matches `enough`, stops it, and returns all output. */
async function printed(args: readonly string[], env: NodeJS.ProcessEnv, enough: RegExp): Promise<string> {
	const running = runInTest(process.execPath, [BINARY, ...args], { env: cliEnv(env) });
	await running.until(`${enough} in the output`, () => enough.test(running.printed));
	running.signal('SIGTERM');
	await running.closed;
	return running.printed;
}

/** Masks times, ports, numbers, IDs and column widths, and drops the stall warnings of a busy machine. */
function normalize(text: string): string {
	return text
		.split('\n')
		.filter((line) => !/\bstall\b|\bhealth\b/.test(line) || line.includes('healthz'))
		.map((line) =>
			line
				.replace(/\d[\d.:]*(?:m?s\b)?/g, '#')
				.replace(/ {2,}/g, '  ')
				.trimEnd(),
		)
		.join('\n');
}

async function agentEnv(): Promise<NodeJS.ProcessEnv> {
	return {
		LONGBOW_NODE_ID: 'longbow-one',
		LONGBOW_GOSSIP_BIND_ADDR: '127.0.0.1',
		LONGBOW_GOSSIP_PORT: '0',
		LONGBOW_META_ADDR: `127.0.0.1:${await freePort()}`,
		LONGBOW_METRICS_ADDR: '127.0.0.1:0',
	};
}

it('the text log has the expected banner and shutdown lines', async () => {
	await expectGolden('agent', normalize(await printed(['agent', '--log', 'text'], await agentEnv(), /security/)));
});

it('the JSON log has the expected records', async () => {
	await expectGolden('agent-json', normalize(await printed(['agent'], await agentEnv(), /"event":"ready"/)));
});
