// Other names for options, which the original Longbow uses. If both are set, the name in options.ts wins.

import { OPTION_NAMES, OPTIONS } from './options.ts';
import type { OptionName } from './types.ts';

/** Alternative flags, variables and names in files. */
export const ALIASES: Readonly<Record<string, OptionName>> = {
	'--log-format': 'log',
	LONGBOW_LOG_FORMAT: 'log',
	LONGBOW_GOSSIP_INTERVAL: 'gossip.protocolPeriod',
	'gossip.interval': 'gossip.protocolPeriod',
};

const GOSSIP = /^LONGBOW_(?=GOSSIP_)/;

/** Alternative variables of an option: those of the table, and `GOSSIP_*` without the prefix. */
export function otherVariables(name: OptionName): readonly string[] {
	const { env } = OPTIONS[name];
	const named = Object.keys(ALIASES).filter((alias) => ALIASES[alias] === name && /^[A-Z]/.test(alias));
	return GOSSIP.test(env) ? [...named, env.replace(GOSSIP, '')] : named;
}

/** The option with this name, alternative name or variable in a file. */
export function optionOf(name: string): OptionName | undefined {
	return BY_NAME.get(name);
}

const BY_NAME: ReadonlyMap<string, OptionName> = new Map([
	...Object.entries(ALIASES),
	...OPTION_NAMES.flatMap((name) =>
		[name, OPTIONS[name].env, ...otherVariables(name)].map((each) => [each, name] as const),
	),
]);
