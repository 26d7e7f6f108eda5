// Collects the sources of the configuration from this host, and loads them.

import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import { readConfigFile } from './file.ts';
import { type ConfigSources, type LoadedConfig, loadConfig } from './load.ts';

/** `paths` are the values of `--config`. @throws {ConfigError} */
export async function readConfig(
	paths: readonly string[],
	sources: Pick<ConfigSources, 'env' | 'flags'>,
): Promise<LoadedConfig> {
	const last = paths.at(-1);
	const file = last === undefined ? undefined : await readConfigFile(last);
	const earlier = paths.filter((path) => path !== last);
	const replaced = await Promise.all(earlier.map((path) => readConfigFile(path).catch(() => ({ path, values: null }))));
	// Earlier versions created a directory named `~`, which may hold the only copy of the keys.
	const home = existsSync('~') ? undefined : (sources.env.HOME ?? sources.env.USERPROFILE);
	return loadConfig({ ...sources, file, replaced, home, hostName: hostname() });
}
