// Check `config`: settings that do not fit together, and unknown LONGBOW_* variables.

import { durationText } from '../../../src/base/index.ts';
import { type Finding, fail, pass, warn } from '../../../src/serve/doctor/index.ts';
import { CliError } from '../../cli/errors.ts';
import {
	type AgentConfig,
	ConfigError,
	type LoadedConfig,
	OPTION_NAMES,
	OPTIONS,
	type OptionName,
	optionValue,
	unknownVariables,
} from '../../config/index.ts';
import { validate } from '../../daemon/validate.ts';
import type { AgentContext } from '../agent-context.ts';

/** With fewer periods, slow but healthy members are declared dead. */
const LEAST_PERIODS = 5;

export function checkConfig({ config, env }: AgentContext): Finding {
	const warnings = unknownVariables(env).map(({ message }) => message);
	return validConfig(config, warnings);
}

/** Fails exactly if the start or a reload would reject the configuration. */
export function checkConfigOffline(_: AgentContext, loaded: LoadedConfig): Promise<Finding> {
	return validate(loaded).then(() => validConfig(loaded.config, loaded.inputWarnings), badConfig);
}

function validConfig(config: AgentConfig, inputWarnings: readonly string[]): Finding {
	const { suspicionTimeout, protocolPeriod } = config.gossip;
	if (suspicionTimeout !== 'auto' && suspicionTimeout < LEAST_PERIODS * protocolPeriod) {
		return warn(
			`suspicionTimeout ${durationText(suspicionTimeout)} is less than ${LEAST_PERIODS} periods of ${durationText(protocolPeriod)}`,
			{
				why: 'Slow but healthy members will be declared dead.',
				try: [`LONGBOW_GOSSIP_SUSPICION_TIMEOUT=${2 * LEAST_PERIODS * protocolPeriod}ms on every member`],
			},
		);
	}
	const [typo, ...more] = inputWarnings;
	if (typo !== undefined) {
		return warn(typo, {
			why: 'This setting probably does not have the intended effect.',
			...(more.length > 0 && { try: more.map((each) => `also: ${each}`) }),
		});
	}
	const changed = changedValues(config);
	return pass(`valid; ${changed} of ${OPTION_NAMES.length} values changed from the default`, { changed });
}

/** The finding for an invalid configuration, with `--offline`. */
export function badConfig(error: unknown): Finding {
	if (error instanceof CliError) return fail(error.message, { ...(error.why && { why: error.why }), try: error.hints });
	if (!(error instanceof ConfigError)) throw error;
	const [first = '', ...more] = error.problems;
	return fail(first, more.length > 0 ? { why: more.join('; ') } : {});
}

function changedValues(config: AgentConfig): number {
	const isChanged = (name: OptionName): boolean =>
		JSON.stringify(optionValue(config, name)) !== JSON.stringify(OPTIONS[name].default);
	return OPTION_NAMES.filter(isChanged).length;
}
