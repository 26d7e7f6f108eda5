// The interface of a CLI command, and the flags that all commands share.

import { COLOURS, type Terminal } from './terminal.ts';

/** In the order of the help screen. */
export const GROUPS = ['look', 'change', 'run', 'other'] as const;

/** What shell completion offers for a value: fixed words, member names, or files. */
export type Values = readonly string[] | 'member' | 'file';

export interface CommandOption {
	/** In the syntax of commander: `--expect <n>`, `-w, --watch`. */
	readonly flags: string;
	readonly about: string;
	readonly values?: Values;
	/** Can be given several times; the values arrive as a list. */
	readonly repeated?: true;
}

export interface Invocation {
	/** Name of the command. */
	readonly name: string;
	readonly args: readonly string[];
	/** Values by camelCase name: text, `true`, or a list for `repeated` flags. */
	readonly options: Readonly<Record<string, unknown>>;
	readonly terminal: Terminal;
	readonly json: boolean;
	readonly env: Readonly<Record<string, string | undefined>>;
}

export interface Command {
	readonly name: string;
	readonly group: (typeof GROUPS)[number];
	/** What the command does, in a few words. */
	readonly summary: string;
	/** In the syntax of commander: `[key]`, `<peer...>`. */
	readonly args?: string;
	readonly argValues?: Values;
	/** Command lines with their purpose. */
	readonly examples: readonly (readonly [line: string, use: string])[];
	readonly options?: readonly CommandOption[];
	/** When the command exits with code 1. */
	readonly exitOne: string;
	/** Resolves to the exit code; rejects with a CliError or ConfigError. */
	run(invocation: Invocation): Promise<number>;
}

/** Flags that every command accepts. */
export const COMMON_OPTIONS: readonly CommandOption[] = [
	{
		flags: '--addr <host:port>',
		about: 'agent to query, or URL of a node inside a service (default localhost:3001; LONGBOW_ADDR)',
	},
	{ flags: '--timeout <duration>', about: 'how long to wait for the agent (default 5s)' },
	{
		flags: '--token-file <path>',
		about: 'file with the admin token, to read or make changes from another host',
		values: 'file',
	},
	{
		flags: '--tls-ca <path>',
		about: 'use TLS; CA file that verifies the agent (LONGBOW_META_TLS_CA)',
		values: 'file',
	},
	{ flags: '--tls-cert <path>', about: 'use TLS; client certificate (LONGBOW_META_TLS_CERT)', values: 'file' },
	{ flags: '--tls-key <path>', about: 'private key of the client certificate (LONGBOW_META_TLS_KEY)', values: 'file' },
	{
		flags: '--tls-server-name <name>',
		about: "name in the agent's certificate, if it is not the host (LONGBOW_META_TLS_SERVER_NAME)",
	},
	{ flags: '--json', about: 'print JSON: one document, or one object per line for streams' },
	{ flags: '--color <when>', about: 'auto, always or never', values: COLOURS },
	{ flags: '--no-color', about: 'the same as --color never' },
	{ flags: '--ascii', about: 'print only ASCII characters' },
	{ flags: '--utc', about: 'show times in UTC' },
	{ flags: '-q, --quiet', about: 'print no summaries or hints' },
];
