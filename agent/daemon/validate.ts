// The validation that the start, a reload and `doctor --offline` share: reads all configured files and dry-runs the node.

import type { Resolve } from '../../src/discovery/index.ts';
import { dryRun, MeshError, type MeshOptions } from '../../src/mesh/index.ts';
import { withoutSecrets } from '../../src/redaction/index.ts';
import { Keyring } from '../../src/wire/index.ts';
import { type AgentConfig, ConfigError, type LoadedConfig, labelOf, type OptionName } from '../config/index.ts';
import { type Credentials, readCredentials } from './credentials.ts';
import { initialKeys } from './keys.ts';
import type { Log } from './log.ts';
import { networkReady, retryingResolve, serverNamesReady, withBindAddresses, withResolvedNames } from './network.ts';
import { nodeOptions } from './node-options.ts';
import { gossipEndpoint, startError } from './start-error.ts';

/** Everything that an agent needs to start. */
export interface Validated {
	/** With the addresses to bind and advertise on this host. */
	readonly config: AgentConfig;
	readonly credentials: Credentials;
	readonly node: MeshOptions;
}

/**
 * Changes nothing. Ports and the state directory are not checked, because a running agent holds them.
 * @throws {CliError | ConfigError}
 */
export async function validate(
	loaded: Pick<LoadedConfig, 'config' | 'origins'>,
	resolve?: Resolve,
): Promise<Validated> {
	const credentials = await readCredentials(loaded.config);
	const label = (name: OptionName): string => labelOf(name, loaded.origins[name]);
	const keys = await initialKeys(loaded.config.gossip);
	checkKeys(keys, label(loaded.config.gossip.keysFile === undefined ? 'gossip.keys' : 'gossip.keysFile'));
	const config = await withResolvedNames(withBindAddresses(loaded), resolve);
	try {
		const given = await nodeOptions(config, keys);
		// Without `bindHost`, a node that is bound to IPv4 adds IPv6 when its peers need it.
		const isDefault = loaded.origins['gossip.bindAddr'].source === 'default' && given.bindHost === '0.0.0.0';
		const node = isDefault ? { ...given, bindHost: undefined } : given;
		// With a health check the weight alternates with 0. The longer of the two tags must fit.
		const weight = config.gossip.weight > 1 ? config.gossip.weight : node.weight;
		await dryRun({ ...node, weight, stateDir: undefined });
		return { config, credentials, node };
	} catch (error) {
		const problem = problemOf(error, label);
		throw problem === undefined
			? startError(withoutSecretJournal(error, config), gossipEndpoint(config))
			: new ConfigError([problem], { cause: error });
	}
}

/** {@link validate} for a host that may still be booting: waits for a network address and for DNS. */
export async function validateAtStart(loaded: LoadedConfig, log: Log): Promise<Validated> {
	await networkReady(loaded, log);
	const resolve = retryingResolve(log);
	const validated = await validate(loaded, resolve);
	await serverNamesReady(validated.config, resolve);
	return validated;
}

/** @throws {ConfigError} if the keys do not fit into a keyring. */
function checkKeys(keys: readonly Uint8Array[], label: string): void {
	try {
		if (keys.length > 0) new Keyring(keys);
	} catch (cause) {
		throw cause instanceof RangeError ? new ConfigError([`${label}: ${cause.message}`], { cause }) : cause;
	}
}

function problemOf(error: unknown, label: (name: OptionName) => string): string | undefined {
	if (error instanceof MeshError && error.code === 'MESH_TAGS_TOO_LARGE') {
		return `${label('gossip.tags')}: ${error.message}; this includes the agent's own tags, so shorten or remove one of yours`;
	}
	return error instanceof RangeError ? error.message : undefined;
}

/** The error of the file system has a resolved part of the path, in which a secret can no longer be recognized. */
function withoutSecretJournal(error: unknown, { journal = '' }: AgentConfig): unknown {
	const shown = withoutSecrets(journal);
	const isSecret = error instanceof MeshError && error.code === 'MESH_JOURNAL_FAILED' && shown !== journal;
	return isSecret ? new MeshError(error.code, `no file can be created at ${shown}`) : error;
}
