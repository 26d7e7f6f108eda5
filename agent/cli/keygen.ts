// The `keygen` command: prints a new gossip key, and nothing else on stdout.

import { randomBytes } from 'node:crypto';
import { oneOf } from '../config/index.ts';
import { flagValue } from './client.ts';
import type { Command } from './command.ts';

export const keygen: Command = {
	name: 'keygen',
	group: 'other',
	summary: 'generate a gossip encryption key in base64',
	examples: [
		['(umask 077; longbow-mesh keygen >> gossip.keys)', 'key file of a new cluster; copy it to every host'],
		['(umask 077; longbow-mesh keygen >> new.key)', 'new key for a running cluster; see: longbow-mesh keys --help'],
	],
	options: [
		{
			flags: '--bits <bits>',
			about: 'key length: 128, 192 or 256 (default 256, for AES-256)',
			values: ['128', '192', '256'],
		},
	],
	exitOne: 'an unexpected error',
	async run(invocation) {
		const { json, terminal } = invocation;
		const bits = Number(flagValue(invocation, 'bits', oneOf(['128', '192', '256'])) ?? '256');
		const key = randomBytes(bits / 8).toString('base64');
		if (json) terminal.json({ schema: 1, bits, key });
		else terminal.out(key);
		if (terminal.statusWidth !== undefined) {
			terminal.note(
				'Keep this key secret. Start every member of a new cluster with LONGBOW_GOSSIP_KEYS=<key>; for a running cluster see docs/encryption.md',
			);
		}
		return 0;
	},
};
