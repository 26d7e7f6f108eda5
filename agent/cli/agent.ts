// The `agent` command: runs a node, or shows its configuration.

import {
	ALIASES,
	type ConfigRow,
	explainConfig,
	type LoadedConfig,
	OPTION_NAMES,
	OPTIONS,
	type OptionName,
	readConfig,
} from '../config/index.ts';
import { agentSignals } from './agent-signals.ts';
import type { Command, CommandOption, Invocation } from './command.ts';
import { warn } from './errors.ts';
import { type Column, tableLines } from './table.ts';

/** Separators of the list types, whose flags can be repeated. */
const MANY: ReadonlyMap<string, string> = new Map([
	['list', ','],
	['tags', ','],
	['event=command', '\n'],
]);

export const agent: Command = {
	name: 'agent',
	group: 'run',
	summary: 'run a node: gossip, status API, metrics and health',
	examples: [
		['longbow-mesh agent', 'start the first node'],
		['longbow-mesh agent --join 10.0.0.2:7946', 'join a cluster through one of its members'],
		['LONGBOW_GOSSIP_PORT=7950 longbow-mesh agent', 'every flag can also be set by a variable'],
		['longbow-mesh agent --config mesh.yaml', 'or in a file, with the names of the Helm values'],
		['longbow-mesh agent --print-config', 'show each setting, its value and its source'],
	],
	options: [
		{
			flags: '--config <file>',
			about: 'YAML or JSON file; flags and environment variables override it',
			values: 'file',
			repeated: true,
		},
		{ flags: '--print-config', about: 'show the configuration and exit' },
		...configFlags(),
	],
	exitOne: 'the agent cannot start, or was stopped before it had left the cluster',
	async run(invocation) {
		if (invocation.options.printConfig === true) return printConfig(await load(invocation), invocation);
		const signals = agentSignals();
		try {
			// Loaded only here, so that the other commands start faster.
			const { runAgent } = await import('./run-agent.ts');
			return await runAgent(invocation, () => load(invocation), signals);
		} finally {
			signals.off();
		}
	},
};

function configFlags(): CommandOption[] {
	const options: CommandOption[] = [];
	for (const name of OPTION_NAMES) {
		const { flag, kind, about, env } = OPTIONS[name];
		if (flag === undefined) continue;
		const repeated = MANY.has(kind.name) ? { repeated: true as const } : {};
		const values = kind.words ? { values: kind.words } : {};
		// A boolean flag without a value means true.
		const value = kind.name === 'boolean' ? `[${kind.name}]` : `<${kind.name}>`;
		options.push({ flags: `${flag} ${value}`, about: `${about} ${env}`, ...repeated, ...values });
	}
	for (const [alias, name] of Object.entries(ALIASES)) {
		if (alias.startsWith('--'))
			options.push({ flags: `${alias} <value>`, about: `The same as ${OPTIONS[name].flag}.` });
	}
	return options;
}

function load({ options, env }: Invocation): Promise<LoadedConfig> {
	const flags: Partial<Record<OptionName, string>> = {};
	for (const name of OPTION_NAMES) {
		const { flag, kind } = OPTIONS[name];
		const others = Object.keys(ALIASES).filter((alias) => alias.startsWith('--') && ALIASES[alias] === name);
		const given = [flag ?? '', ...others].map((each) => options[camelCase(each)]).find((value) => value !== undefined);
		if (given !== undefined) flags[name] = Array.isArray(given) ? given.join(MANY.get(kind.name)) : String(given);
	}
	return readConfig((options.config ?? []) as string[], { env, flags });
}

function camelCase(flag: string): string {
	return flag.slice(2).replace(/-([a-z])/g, (_, letter: string) => letter.toUpperCase());
}

function printConfig(loaded: LoadedConfig, { json, terminal }: Invocation): number {
	warn(loaded.warnings, terminal);
	const rows = explainConfig(loaded);
	if (json) terminal.json({ schema: 1, values: rows });
	else for (const line of tableLines(CONFIG_COLUMNS, rows, terminal)) terminal.out(line);
	return 0;
}

const CONFIG_COLUMNS: readonly Column<ConfigRow>[] = [
	{ title: 'NAME', text: ({ name }) => name },
	{ title: 'VALUE', widthMax: 64, text: ({ name, value }) => value || (OPTIONS[name].defaultText ?? '-') },
	{
		title: 'FROM',
		text: ({ origin }) => (origin.source === 'default' ? 'default' : `${origin.source} ${origin.name}`),
	},
];
