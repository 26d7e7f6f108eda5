// Implements `startAgent`. The process belongs to the service, so nothing here touches its signals, arguments or exit.

import cluster from 'node:cluster';
import { lookup } from 'node:dns/promises';
import { type AgentOptions, type Mesh, MeshError } from '../../src/mesh/index.ts';
import { isLoopback } from '../../src/net/index.ts';
import { CliError } from '../cli/errors.ts';
import { Terminal } from '../cli/terminal.ts';
import { type AgentConfig, ConfigError } from '../config/index.ts';
import type { AgentHost } from '../daemon/agent.ts';
import { type LaunchParts, launch } from '../daemon/launch.ts';
import { atLeast, isJsonLog, jsonLog, type Log, textLog, warningRecord } from '../daemon/log.ts';
import { validateAtStart } from '../daemon/validate.ts';
import { ConsoleSink } from './console-sink.ts';
import { checkAgentOptions, envWarnings, loadWithOptions } from './options.ts';
import { logSlowStart, serviceReadiness } from './readiness.ts';
import { Shutdown } from './shutdown.ts';

export async function startEmbedded(options: AgentOptions): Promise<Mesh> {
	checkAgentOptions(options);
	if (cluster.isWorker) {
		const problem =
			'startAgent cannot run in a worker of node:cluster or PM2, because all workers would share its ports';
		throw new MeshError('MESH_START_FAILED', `${problem}; use createMesh with portCount`);
	}
	try {
		return await start(options);
	} catch (cause) {
		throw startFailed(cause as Error);
	}
}

function startFailed(cause: Error): MeshError {
	return new MeshError('MESH_START_FAILED', [cause.message, ...adviceOf(cause)].join('\n  '), { cause });
}

function adviceOf(error: Error): readonly string[] {
	if (error instanceof ConfigError) return error.warnings;
	if (!(error instanceof CliError)) return [];
	return [...(error.why?.split('\n') ?? []), ...error.hints.map((hint) => `try: ${hint}`)];
}

async function start(options: AgentOptions): Promise<Mesh> {
	const loaded = loadWithOptions(options);
	const sink = new ConsoleSink();
	const output = outputTo(sink, loaded.config);
	const { log } = output;
	for (const reason of [...envWarnings(options), ...loaded.warnings])
		log.write({ level: 'warn', event: 'config', reason });
	const { config, credentials, node } = await validateAtStart(loaded, log);
	const { events, onWarning = (warning) => log.write(warningRecord(warning)) } = options;
	const shutdown = new Shutdown();
	const host: AgentHost = {
		// The service changes tags and weight too, so the agent must not keep a copy of them.
		commands: (mesh) => ({ setTags: (tags) => mesh.setTags(tags), leave: () => shutdown.leave(mesh) }),
		lostLogLines: () => sink.lost,
		readiness: serviceReadiness,
		resolved: await resolveServers(config),
	};
	const launched = await launch(
		{ config, credentials, node: { ...node, events, onWarning } },
		{ ...output, host, loaded, load: async () => loaded },
	);
	const { mesh } = launched.agent;
	shutdown.closeWithNode(launched, log);
	warnOfMissingKey(mesh, config, log);
	logSlowStart(mesh, log);
	return mesh;
}

function outputTo(sink: ConsoleSink, config: AgentConfig): Pick<LaunchParts, 'log' | 'level' | 'terminal'> {
	const { nodeId, log: format, logLevel } = config;
	const { env, stdout, stderr } = process;
	const terminal = new Terminal({ env, stdout, stderr }).withOutput((text) => sink.write(text));
	const level = { least: logLevel };
	if (isJsonLog(format, terminal)) return { level, log: atLeast(level, jsonLog(nodeId, sink)), terminal: undefined };
	return { level, log: atLeast(level, textLog(terminal)), terminal };
}

/**
 * With these addresses the servers open in the turn in which the node starts, so it reads no request before the caller
 * has added its handlers. Each server reports a name without an address itself.
 */
async function resolveServers({ metaAddr, metricsAddr }: AgentConfig): Promise<NonNullable<AgentHost['resolved']>> {
	const lookups = [metaAddr, metricsAddr].map(({ host }) => lookup(host, { all: true }).catch(() => undefined));
	const [meta, metrics] = await Promise.all(lookups);
	return { meta, metrics };
}

function warnOfMissingKey(mesh: Mesh, { gossip }: AgentConfig, log: Log): void {
	if (mesh.keyring || !gossip.enabled || isLoopback(gossip.bindAddr)) return;
	const problem = 'gossip is not encrypted, so any host that reaches its port can join and call your handlers';
	const reason = `${problem}; set LONGBOW_GOSSIP_KEYS_FILE or LONGBOW_GOSSIP_KEYS`;
	log.write({ level: 'warn', event: 'config', component: 'security', reason });
}
