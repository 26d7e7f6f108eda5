// Runs a node for the `agent` command, until a signal or `longbow-mesh leave` stops it.

import { setTimeout } from 'node:timers/promises';
import type { LoadedConfig } from '../config/index.ts';
import { type Agent, startAgent } from '../daemon/agent.ts';
import { bannerLines, readyRecord } from '../daemon/banner.ts';
import { followFiles } from '../daemon/file-version.ts';
import { LineSink } from '../daemon/line-sink.ts';
import { atLeast, heldLog, jsonLog, type Log, logWarnings, reportingLosses, textLog } from '../daemon/log.ts';
import { networkReady, retryingResolve, serverNamesReady } from '../daemon/network.ts';
import { Reload } from '../daemon/reload.ts';
import { validate } from '../daemon/validate.ts';
import type { AgentSignals } from './agent-signals.ts';
import type { Invocation } from './command.ts';
import { warn } from './errors.ts';
import { notifiedText } from './notified.ts';

/** Resolves to the exit code. `load` reads the configuration, again at each reload. */
export async function runAgent(
	invocation: Invocation,
	load: () => Promise<LoadedConfig>,
	signals: AgentSignals,
): Promise<number> {
	const { json } = invocation;
	const loaded = await load();
	const { warnings } = loaded;
	const { nodeId, log: format, logLevel } = loaded.config;
	const sink = new LineSink(process.stdout.fd);
	const terminal = invocation.terminal.withOutput((text) => sink.write(text));
	const asJson = json || format === 'json' || (format === 'auto' && !terminal.isTTY);
	const level = { least: logLevel };
	const log = atLeast(level, reportingLosses(asJson ? jsonLog(nodeId, sink) : textLog(terminal), sink));
	if (asJson) for (const reason of warnings) log.write({ level: 'warn', event: 'config', reason });
	else warn(warnings, terminal);
	logWarnings(log);
	const held = heldLog(log);
	await networkReady(loaded, log);
	const resolve = retryingResolve(log);
	const validated = await validate(loaded, resolve);
	const { config, credentials } = validated;
	await serverNamesReady(config, resolve);
	signals.leaveOnSignal();
	const running = await startAgent(validated, held, () => sink.lost);
	if (asJson) log.write(readyRecord(running, config));
	else for (const line of bannerLines(running, config, terminal)) terminal.out(line);
	held.release();
	const reload = new Reload({
		agent: running,
		loaded,
		credentials,
		level,
		log,
		load,
	});
	signals.onReload(() => void reload.run());
	followFiles(
		() => reload.credentialFiles,
		() => reload.renewCredentials(),
	);
	return untilLeft(running, log, signals);
}

const CALLER_EXIT_MS = 250;

/** Runs until the first signal, a leave through the status API, or the end of the process that forked this one. */
async function untilLeft(running: Agent, log: Log, { stop }: AgentSignals): Promise<number> {
	const why = await Promise.race([stop, running.left.then(() => 'left' as const)]);
	if (why === 'orphaned') {
		await running.close();
		return 1;
	}
	const { told, of, tookMs } = why === 'left' ? await running.left : await running.leave();
	log.write({
		level: 'info',
		event: 'leaving',
		reason: notifiedText({ told, of, tookMs }),
		details: { told, of, tookMs: Math.round(tookMs) },
	});
	await running.close();
	// As PID 1 of a container, our exit would kill the `leave` command before it can report success.
	if (why === 'left') await setTimeout(CALLER_EXIT_MS);
	if (process.connected) process.disconnect();
	return 0;
}
