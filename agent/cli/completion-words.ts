// Collects the commands, flags and values from which all three completion scripts are generated.

import { Option } from 'commander';
import { COMMON_OPTIONS, type Command, type CommandOption, type Values } from './command.ts';

export interface FlagWords {
	/** Long form, such as `--state`. */
	readonly long: string;
	/** Short form, such as `-w`. */
	readonly short: string | undefined;
	readonly about: string;
	/** Whether the flag is followed by a value. */
	readonly takesValue: boolean;
	readonly values: Values | undefined;
}

export interface CommandWords {
	readonly name: string;
	readonly about: string;
	/** Without the flags that every command accepts. */
	readonly flags: readonly FlagWords[];
	readonly args: Values | undefined;
}

export interface Vocabulary {
	readonly commands: readonly CommandWords[];
	/** Flags of every command. */
	readonly common: readonly FlagWords[];
}

/**
 * The arguments with which a script lists the members; short timeout, so that completion stays fast without an agent.
 * The output contains names from the network, which the shell must not evaluate.
 */
export const ASK_MEMBERS = 'members -o name -q --timeout 250ms 2>/dev/null';

export function vocabulary(commands: readonly Command[]): Vocabulary {
	const words = commands.map(({ name, summary, options = [], argValues }) => ({
		name,
		about: summary,
		flags: options.map(flagWords),
		args: argValues,
	}));
	const help: CommandWords = {
		name: 'help',
		about: 'show help for a command',
		flags: [],
		args: words.map(({ name }) => name),
	};
	const helpFlag: CommandOption = { flags: '-h, --help', about: 'show examples, flags and exit codes' };
	return { commands: [...words, help], common: [...COMMON_OPTIONS, helpFlag].map(flagWords) };
}

function flagWords({ flags, about, values }: CommandOption): FlagWords {
	const { long, short, required } = new Option(flags);
	return { long: long ?? flags, short, about, takesValue: required, values };
}

/** Flags that take the same values. */
export interface ValueFlags {
	/** `members --state` for a flag of one command, `* --color` for a flag of all commands. */
	readonly flags: readonly string[];
	readonly values: Values | undefined;
}

export function valueFlags({ commands, common }: Vocabulary): ValueFlags[] {
	const gathered = new Map<string, { flags: string[]; values: Values | undefined }>();
	for (const { name, flags } of [...commands, { name: '*', flags: common }]) {
		for (const { long, short, takesValue, values } of flags) {
			if (!takesValue) continue;
			const key = JSON.stringify(values ?? []);
			const group = gathered.get(key) ?? { flags: [], values };
			group.flags.push(`${name} ${long}`, ...(short === undefined ? [] : [`${name} ${short}`]));
			gathered.set(key, group);
		}
	}
	return [...gathered.values()];
}

/** The flags as patterns of a `case` statement for bash and zsh. */
export function casePatterns(flags: readonly string[]): string {
	return flags.map((flag) => (flag.startsWith('* ') ? `*'${flag.slice(1)}'` : `'${flag}'`)).join(' | ');
}
