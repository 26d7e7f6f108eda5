// Lists the effective configuration for `--print-config`: each value and its source.

import type { LoadedConfig, Origin } from './load.ts';
import type { Option } from './option.ts';
import { OPTION_NAMES, OPTIONS } from './options.ts';
import type { AgentConfig, OptionName } from './types.ts';

export interface ConfigRow {
	readonly name: OptionName;
	readonly env: string;
	/** As it can be written in a file or variable. For secrets only the number of values; empty if not set. */
	readonly value: string;
	readonly origin: Origin;
}

/** The value with that dotted name. */
export function optionValue(config: AgentConfig, name: OptionName): unknown {
	return name.split('.').reduce<unknown>((group, key) => (group as Record<string, unknown>)[key], config);
}

export function explainConfig(loaded: LoadedConfig): ConfigRow[] {
	return OPTION_NAMES.map((name) => {
		const value = optionValue(loaded.config, name);
		const option = OPTIONS[name] as Option<unknown>;
		return {
			name,
			env: option.env,
			value: value === undefined ? '' : option.kind.format(value),
			origin: loaded.origins[name],
		};
	});
}
