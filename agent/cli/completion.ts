// The `completion` command: prints a shell script that completes commands, flags, values and member names.

import { closestMatch } from '../../src/base/index.ts';
import type { Command } from './command.ts';
import { bashScript } from './completion-bash.ts';
import { fishScript } from './completion-fish.ts';
import { vocabulary } from './completion-words.ts';
import { zshScript } from './completion-zsh.ts';
import { usageError } from './errors.ts';

const SCRIPTS = { bash: bashScript, zsh: zshScript, fish: fishScript } as const;
const SHELLS = Object.keys(SCRIPTS) as (keyof typeof SCRIPTS)[];

/** `commands` returns all commands, including this one. */
export function completionOf(commands: () => readonly Command[]): Command {
	return {
		name: 'completion',
		group: 'other',
		summary: 'print a completion script for your shell',
		args: '<shell>',
		argValues: SHELLS,
		examples: [
			['longbow-mesh completion bash', 'print the script; its first line says how to install it'],
			['eval "$(longbow-mesh completion bash)"', 'add this line to ~/.bashrc'],
			['source <(longbow-mesh completion zsh)', 'add this line to ~/.zshrc, after compinit'],
			['longbow-mesh completion fish > ~/.config/fish/completions/longbow-mesh.fish', 'run this once'],
		],
		exitOne: 'an unexpected error',
		async run({ args, json, terminal }) {
			const given = args[0] ?? '';
			const shell = SHELLS.find((known) => known === given);
			if (shell === undefined) {
				const message = `no completion for the shell ${JSON.stringify(given)}: must be one of ${SHELLS.join(', ')}`;
				throw usageError(message, `longbow-mesh completion ${closestMatch(given, SHELLS) ?? 'bash'}`);
			}
			const script = SCRIPTS[shell](vocabulary(commands()));
			if (json) terminal.json({ schema: 1, shell, script });
			else terminal.verbatim(script);
			return 0;
		},
	};
}
