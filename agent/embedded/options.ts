// Checks the options of `startAgent`, and combines them with the variables of the process.

import { hostname } from 'node:os';
import { quote, rejectUnknownOptions } from '../../src/base/index.ts';
import { type AgentOptions, checkOptions } from '../../src/mesh/index.ts';
import { withoutSecrets } from '../../src/redaction/index.ts';
import {
	ConfigError,
	type LoadedConfig,
	loadConfig,
	OPTION_NAMES,
	OPTIONS,
	otherVariables,
	unknownVariables,
} from '../config/index.ts';

const NAMES: readonly string[] = ['events', 'tags', 'weight', 'onWarning', 'env'] satisfies (keyof AgentOptions)[];

/** The options of `createMesh` whose setting has another name. */
const RENAMED: ReadonlyMap<string, string> = new Map([
	['name', 'nodeId'],
	['bindHost', 'bindAddr'],
	['advertise', 'advertiseAddr'],
	['seeds', 'staticPeers'],
	['discovery', 'provider'],
	['grpcAddress', 'listenAddr'],
	['metaAddress', 'metaAddr'],
	['protocolPeriodMs', 'protocolPeriod'],
	['ackTimeoutMs', 'ackTimeout'],
	['suspicionTimeoutMs', 'suspicionTimeout'],
]);

/** All variables that the configuration depends on. */
const KNOWN_VARIABLES: ReadonlySet<string> = new Set([
	...OPTION_NAMES.flatMap((name) => [OPTIONS[name].env, ...otherVariables(name), ...(OPTIONS[name].fallback ?? [])]),
	'HOME',
	'USERPROFILE',
]);

/** @throws {TypeError | RangeError} with the option. Values of `env` are not shown, because they can be keys. */
export function checkAgentOptions(options: AgentOptions): void {
	checkObject('startAgent', options, '{ events: ringManager }');
	if ('notifyJoin' in options || 'notifyLeave' in options)
		throw new TypeError('startAgent: an EventDelegate is not an object of options; pass { events: ringManager }');
	for (const name of Object.keys(options).filter((each) => !NAMES.includes(each))) {
		const variable = variableFor(name);
		if (variable)
			throw new TypeError(`startAgent: unknown option ${quote(name)}; set ${variable}, in the environment or in env`);
	}
	rejectUnknownOptions('startAgent', options, NAMES);
	const { events, tags, weight, onWarning, env = {} } = options;
	checkOptions({ events, tags, weight, onWarning });
	checkObject('env', env, "{ LONGBOW_GOSSIP_PORT: '7950' }");
	for (const [name, value] of Object.entries(env)) {
		if (!['string', 'number', 'boolean', 'undefined'].includes(typeof value))
			throw new TypeError(`env: ${quote(name)} is of type ${typeOf(value)}; pass the text of the variable`);
	}
}

function checkObject(name: string, value: unknown, example: string): void {
	if (typeOf(value) === 'Object') return;
	const fix = typeOf(value) === 'Promise' ? 'await it' : `pass an object such as ${example}`;
	throw new TypeError(`${name}: the value is of type ${typeOf(value)}; ${fix}`);
}

function typeOf(value: unknown): string {
	return Object.prototype.toString.call(value).slice('[object '.length, -1);
}

/** The variable for an option of `createMesh`, for a setting of the agent, or for its own name. */
function variableFor(option: string): string | undefined {
	const wanted = RENAMED.get(option) ?? option;
	const usable = OPTION_NAMES.filter((name) => !name.startsWith('healthCheck.'));
	const setting = usable.find((name) => name.split('.').at(-1) === wanted || OPTIONS[name].env === wanted);
	return setting && OPTIONS[setting].env;
}

/** A given variable also replaces the other names of its setting. */
function environmentWith(given: NonNullable<AgentOptions['env']>): NodeJS.ProcessEnv {
	const env = { ...process.env };
	for (const setting of OPTION_NAMES) {
		const names = [OPTIONS[setting].env, ...otherVariables(setting)];
		if (names.some((name) => given[name] !== undefined)) for (const name of names) delete env[name];
	}
	for (const [name, value] of Object.entries(given)) if (value !== undefined) env[name] = String(value);
	return env;
}

/** Warnings for the names in `env` without an effect. Those of the process are exempt, for `{ ...process.env }`. */
export function envWarnings({ env = {} }: AgentOptions): readonly string[] {
	const warnings: string[] = [];
	for (const [name, value] of Object.entries(env)) {
		if (value === undefined || KNOWN_VARIABLES.has(name) || Object.hasOwn(process.env, name)) continue;
		const isReportedByConfig = unknownVariables({ [name]: String(value) }).length > 0;
		if (isReportedByConfig) continue;
		const variable = variableFor(name) ?? variableFor(`LONGBOW_${name.toUpperCase()}`);
		const advice = variable ? `did you mean ${variable}?` : 'env takes only the variables of the agent';
		warnings.push(`env: ${quote(withoutSecrets(name))} is ignored; ${advice}`);
	}
	return warnings;
}

/** @throws {ConfigError} with all invalid variables. */
export function loadWithOptions({ env: given = {}, tags, weight }: AgentOptions): LoadedConfig {
	const env = environmentWith(given);
	if (weight !== undefined) env[OPTIONS['gossip.weight'].env] = String(weight);
	const loaded = loadConfig({ env, home: env.HOME ?? env.USERPROFILE, hostName: hostname() });
	const { config, origins } = loaded;
	for (const kind of ['http', 'tcp'] as const) {
		if (!config.healthCheck[kind]) continue;
		const problem = `${OPTIONS[`healthCheck.${kind}`].env} is only for an agent beside a service`;
		throw new ConfigError([`${problem}; remove it, and call mesh.setWeight(0) while the service cannot work`]);
	}
	if (tags === undefined) return loaded;
	const tagsOrigin = { source: 'environment', name: `${OPTIONS['gossip.tags'].env} with the option tags` } as const;
	return {
		...loaded,
		config: { ...config, gossip: { ...config.gossip, tags: { ...config.gossip.tags, ...tags } } },
		origins: { ...origins, 'gossip.tags': tagsOrigin },
	};
}
