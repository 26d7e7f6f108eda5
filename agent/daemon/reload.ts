// Applies a changed configuration to a running agent, as far as that is possible without a restart.

import { isDeepStrictEqual } from 'node:util';
import { userTags } from '../../src/status/index.ts';
import { WEIGHT_TAG } from '../../src/swim/index.ts';
import { CliError } from '../cli/errors.ts';
import { type AgentConfig, type LoadedConfig, OPTION_NAMES, type OptionName, optionValue } from '../config/index.ts';
import type { Agent } from './agent.ts';
import { type Credentials, readCredentials } from './credentials.ts';
import type { Level, Log } from './log.ts';
import type { LogLevel } from './log-record.ts';

export interface ReloadParts {
	readonly agent: Pick<Agent, 'mesh' | 'renew' | 'handle' | 'setTags' | 'checkHealth'>;
	readonly config: AgentConfig;
	readonly credentials: Credentials;
	readonly level: Level;
	readonly log: Log;
	/** Reads the configuration again. */
	readonly load: () => Promise<Pick<LoadedConfig, 'config' | 'warnings'>>;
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
 * commands. A setting that could not be applied is retried or reported again at the next reload.
 */
export class Reload {
	readonly #parts: ReloadParts;
	readonly #applied: Map<OptionName, unknown>;
	#config: AgentConfig;
	#credentials: Credentials;
	#running: Promise<void> = Promise.resolve();
	/** Why the last renewal of the credentials failed; undefined if it succeeded. */
	#renewalProblem: string | undefined;

	/** `config` and `credentials` are the values at startup. */
	constructor(parts: ReloadParts) {
		this.#parts = parts;
		this.#config = parts.config;
		this.#credentials = parts.credentials;
		this.#applied = new Map(OPTION_NAMES.map((name) => [name, optionValue(parts.config, name)]));
	}

	/** Reloads the configuration and the credentials. Never rejects. */
	run(): Promise<void> {
		this.#running = this.#running.then(() => this.#run());
		return this.#running;
	}

	/** Files with certificates and the admin token. */
	get credentialFiles(): readonly string[] {
		const { adminTokenFile, metaTlsCert, metaTlsKey, metaTlsClientCa, metaTlsCa } = this.#config;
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
			const { config, warnings } = await this.#parts.load();
			const credentials = await readCredentials(config);
			for (const warning of warnings) this.#report('warn', warning);
			const [taken, restart]: [string[], string[]] = [[], []];
			await this.#applySettings(config, taken, restart);
			this.#applyCredentials(credentials, taken, restart);
			this.#config = config;
			if (taken.length + restart.length === 0) this.#report('info', 'nothing has changed');
			this.#logChanges(taken, restart);
		} catch (error) {
			this.#report('error', `keeping the current configuration: ${reasonOf(error)}`);
		}
	}

	async #renewCredentials(): Promise<void> {
		try {
			const [taken, restart]: [string[], string[]] = [[], []];
			this.#applyCredentials(await readCredentials(this.#config), taken, restart);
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

	async #applySettings(config: AgentConfig, taken: string[], restart: string[]): Promise<void> {
		for (const name of OPTION_NAMES) {
			const value = optionValue(config, name);
			if (FILES.has(name) || isDeepStrictEqual(value, this.#applied.get(name))) continue;
			try {
				if (await this.#apply(name, config)) {
					this.#applied.set(name, value);
					taken.push(name);
				} else restart.push(name);
			} catch (error) {
				this.#report('error', `${name} was not changed: ${(error as Error).message}`);
			}
		}
	}

	/** Returns false if the setting needs a restart. */
	async #apply(name: OptionName, { eventHandlers, gossip, healthCheck, logLevel }: AgentConfig): Promise<boolean> {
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
			case 'gossip.tags': {
				const before = this.#applied.get(name) as AgentConfig['gossip']['tags'];
				await agent.setTags(changedTags(userTags(mesh.self), before, gossip.tags));
				return true;
			}
			case 'gossip.weight':
				await agent.setTags({ ...userTags(mesh.self), [WEIGHT_TAG]: String(gossip.weight) });
				return true;
			case 'gossip.discovery.staticPeers': {
				const before = this.#applied.get(name) as readonly string[];
				const added = gossip.discovery.staticPeers.filter((peer) => !before.includes(peer));
				if (added.length > 0) await mesh.join(added);
				return true;
			}
			case 'gossip.keys':
				if (mesh.keyring === undefined || gossip.keys.length === 0) return false;
				mesh.keyring.replace(gossip.keys);
				return true;
			default:
				return false;
		}
	}

	#applyCredentials(next: Credentials, taken: string[], restart: string[]): void {
		const { server, peers, adminToken } = this.#credentials;
		if (adminToken !== next.adminToken) taken.push('admin token');
		const hasOther = !isDeepStrictEqual([server, peers], [next.server, next.peers]);
		const isSameKind = !server === !next.server && !server?.clientCa === !next.server?.clientCa;
		if (hasOther) (isSameKind ? taken : restart).push('certificates');
		this.#credentials = isSameKind ? next : { server, peers, adminToken: next.adminToken };
		if (hasOther || adminToken !== next.adminToken) this.#parts.agent.renew(this.#credentials);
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
