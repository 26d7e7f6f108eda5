// Command lines that were written for Serf are rejected with their equivalent.

import { expect, it } from 'vitest';
import { COMMANDS } from './main.ts';
import { runCli } from './program.ts';

it.each([
	['force-leave a', 'longbow-mesh leave --remove <name>'],
	['rtt a b', 'longbow-mesh members --sort rtt'],
	['agent -node=a', '-node is a Serf flag; use --node-id'],
	['agent --bind 127.0.0.1:7946', 'use --gossip-bind-addr and --gossip-port'],
	['agent -encrypt=secret', 'use LONGBOW_GOSSIP_KEYS'],
	['agent -discover web', 'there is no mDNS'],
	['agent -rpc-addr=127.0.0.1:7373', 'use --meta-addr'],
	['members -rpc-addr=127.0.0.1:7373', 'use --addr'],
	['members -status alive', 'use --state'],
	['query -node a load', 'use --to'],
	['keys -install=secret', 'use keys install --all'],
	['tags -delete zone', 'use tags set name-'],
])('%s: %s', async (line, advice) => {
	let output = '';
	const sink = {
		write(text: string) {
			output += text;
		},
	};
	expect(await runCli(line.split(' '), COMMANDS, { env: {}, stdout: sink, stderr: sink })).toBe(2);
	expect(output).toContain(advice);
	expect(output).not.toContain('secret');
});
