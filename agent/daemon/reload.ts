// Applies a changed configuration to a running agent, as far as that is possible without a restart.

import { isDeepStrictEqual } from 'node:util';
import { replaceSeeds } from '../../src/mesh/index.ts';
import { userTags } from '../../src/status/index.ts';
import { WEIGHT_TAG } from '../../src/swim/index.ts';
import { CliError } from '../cli/errors.ts';
import { type AgentConfig, type LoadedConfig, OPTION_NAMES, type OptionName, optionValue } from '../config/index.ts';
import type { Agent } from './agent.ts';
import { type Credentials, readCredentials } from './credentials.ts';
import { keyringOf } from './keys.ts';
import type { Level, Log } from './log.ts';
import type { LogLevel } from './log-record.ts';
import { validate } from './validate.ts';

export interface ReloadParts {
	readonly agent: Pick<Agent, 'mesh' | 'renew' | 'handle' | 'setTags' | 'checkHealth'>;
	readonly loaded: LoadedConfig;
	readonly credentials: Credentials;
	readonly level: Level;
	readonly log: Log;
	/** Reads the configuration again. */
	readonly load: () => Promise<LoadedConfig>;
}

/** Settings that name files. The content of the files is compared. */
const FILES: ReadonlySet<OptionName> = new Set([
	'adminTokenFile',
	'metaTlsCert',
	'metaTlsKey',
	'metaTlsClientCa',
	'metaTlsCa',
	'metaTlsServerName',
]);

/**
 * Compares with the previous configuration rather than the node's state, so that a reload does not undo changes made by
 * commands. A reload that is rejected changes nothing. A setting that needs a restart is reported at every reload.
 */
export class Reload {
	readonly #parts: ReloadParts;
	readonly #applied: Map<OptionName, unknown>;
	#loaded: LoadedConfig;
	#credentials: Credentials;
	#running: Promise<void> = Promise.resolve();
	/** Why the last renewal of the credentials failed; undefined if it succeeded. */
	#renewalProblem: string | undefined;

	/** `loaded` and `credentials` are the values at startup. */
	constructor(parts: ReloadParts) {
		this.#parts = parts;
		this.#loaded = parts.loaded;
		this.#credentials = parts.credentials;
		this.#applied = new Map(OPTION_NAMES.map((name) => [name, optionValue(parts.loaded.config, name)]));
	}

	/** Reloads the configuration and the credentials. Never rejects. */
	run(): Promise<void> {
		this.#running = this.#running.then(() => this.#run());
		return this.#running;
	}

	/** Files with certificates and the admin token. */
	get credentialFiles(): readonly string[] {
		const { adminTokenFile, metaTlsCert, metaTlsKey, metaTlsClientCa, metaTlsCa } = this.#loaded.config;
		return [adminTokenFile, metaTlsCert, metaTlsKey, metaTlsClientCa, metaTlsCa].filter((path) => path !== undefined);
	}

	/** Reloads only the credential files, and resolves to whether that succeeded. Never rejects. */
	async renewCredentials(): Promise<boolean> {
		this.#running = this.#running.then(() => this.#renewCredentials());
		await this.#running;
		return this.#renewalProblem === undefined;
	}

	async #run(): Promise<void> {
		try {
			const loaded = await this.#parts.load();
			const { config, warnings } = loaded;
			// An editor or a failed deployment can leave the file truncated.
			if (loaded.isFileEmpty && !this.#loaded.isFileEmpty)
				throw new Error('the --config file is empty; write {} to remove all its settings');
			const { credentials } = await validate(loaded);
			await this.#applyTags(loaded);
			for (const warning of warnings) this.#report('warn', warning);
			const [taken, restart]: [string[], string[]] = [[], []];
			this.#applySettings(config, taken, restart);
			this.#applyCredentials(credentials, taken, restart);
			this.#loaded = loaded;
			if (taken.length + restart.length === 0) this.#report('info', 'nothing has changed');
			this.#logChanges(taken, restart);
		} catch (error) {
			this.#report('error', `keeping the current configuration: ${reasonOf(error)}`);
		}
	}

	async #renewCredentials(): Promise<void> {
		try {
			const [taken, restart]: [string[], string[]] = [[], []];
			this.#applyCredentials(await readCredentials(this.#loaded.config), taken, restart);
			this.#logChanges(taken, restart);
			this.#renewalProblem = undefined;
		} catch (error) {
			const problem = reasonOf(error);
			if (problem !== this.#renewalProblem)
				this.#report('error', `keeping the current certificates and admin token: ${problem}`);
			this.#renewalProblem = problem;
		}
	}

	#logChanges(taken: readonly string[], restart: readonly string[]): void {
		if (taken.length > 0) this.#report('info', `now in effect: ${taken.join(', ')}`);
		if (restart.length > 0) this.#report('warn', `changed, but needs a restart: ${restart.join(', ')}`);
	}

	/** The only change that can still fail, because tags set by command need room too. So it comes first. */
	async #applyTags({ config, origins }: LoadedConfig): Promise<void> {
		const { agent } = this.#parts;
		const [before, after] = [this.#loaded.config.gossip, config.gossip];
		const tags = changedTags(userTags(agent.mesh.self), before.tags, after.tags);
		// A new health check needs room for the tag of weight 0.
		if (
			!this.#loaded.config.healthCheck.http &&
			!this.#loaded.config.healthCheck.tcp &&
			!isDeepStrictEqual(tags, after.tags)
		) {
			await validate({ config: { ...config, gossip: { ...after, tags } }, origins });
		}
		if (before.weight !== after.weight) await agent.setTags({ ...tags, [WEIGHT_TAG]: String(after.weight) });
		else if (!isDeepStrictEqual(before.tags, after.tags)) await agent.setTags(tags);
	}

	#applySettings(config: AgentConfig, taken: string[], restart: string[]): void {
		for (const name of OPTION_NAMES) {
			const value = optionValue(config, name);
			if (FILES.has(name) || isDeepStrictEqual(value, this.#applied.get(name))) continue;
			if (this.#apply(name, config)) {
				this.#applied.set(name, value);
				taken.push(name);
			} else restart.push(name);
		}
	}

	/** Returns false if the setting needs a restart. */
	#apply(name: OptionName, { eventHandlers, gossip, healthCheck, logLevel }: AgentConfig): boolean {
		const { agent, level } = this.#parts;
		const { mesh } = agent;
		if (name.startsWith('healthCheck.')) {
			agent.checkHealth(healthCheck);
			return true;
		}
		switch (name) {
			case 'logLevel':
				level.least = logLevel;
				return true;
			case 'eventHandlers':
				agent.handle(eventHandlers);
				return true;
			case 'gossip.tags':
			case 'gossip.weight':
				// Applied by #applyTags.
				return true;
			case 'gossip.discovery.staticPeers': {
				const before = this.#applied.get(name) as readonly string[];
				const added = gossip.discovery.staticPeers.filter((peer) => !before.includes(peer));
				if (this.#applied.get('gossip.enabled') === false) return false;
				replaceSeeds(mesh, gossip.discovery.staticPeers);
				// Joining contacts them at once. A failure is harmless, because seeds are retried.
				if (added.length > 0) mesh.join(added).catch(() => undefined);
				return true;
			}
			case 'gossip.keys':
				if (mesh.keyring === undefined || gossip.keys.length === 0) return false;
				keyringOf(mesh)?.configure(gossip.keys);
				return true;
			default:
				return false;
		}
	}

	#applyCredentials(next: Credentials, taken: string[], restart: string[]): void {
		const before = this.#credentials;
		const { server, peers, adminToken } = before;
		if (adminToken !== next.adminToken) taken.push('admin token');
		const hasOther = !isDeepStrictEqual([server, peers], [next.server, next.peers]);
		const isSameKind = !server === !next.server && !server?.clientCa === !next.server?.clientCa;
		if (hasOther) (isSameKind ? taken : restart).push('certificates');
		this.#credentials = isSameKind ? next : { ...before, adminToken: next.adminToken, tokenWarning: next.tokenWarning };
		if (!isDeepStrictEqual(this.#credentials, before)) this.#parts.agent.renew(this.#credentials);
	}

	#report(level: LogLevel, reason: string): void {
		this.#parts.log.write({ level, event: 'reload', component: 'config', reason });
	}
}

function reasonOf(error: unknown): string {
	const { message } = error as Error;
	const why = error instanceof CliError ? error.why : undefined;
	return `${message}${why === undefined ? '' : `. ${why}`}`.replaceAll('\n', '; ');
}

type Tags = Readonly<Record<string, string>>;

/** Changes only the tags that differ between the two versions of the configuration. */
function changedTags(current: Tags, before: Tags, after: Tags): Tags {
	const tags = new Map(Object.entries(current));
	for (const name of Object.keys(before)) if (!Object.hasOwn(after, name)) tags.delete(name);
	for (const [name, value] of Object.entries(after)) if (before[name] !== value) tags.set(name, value);
	return Object.fromEntries(tags);
}
