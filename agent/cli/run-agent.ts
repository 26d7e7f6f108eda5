// Runs a node for the `agent` command, until a signal or `longbow-mesh leave` stops it.

import { setTimeout } from 'node:timers/promises';
import type { LoadedConfig } from '../config/index.ts';
import type { Agent } from '../daemon/agent.ts';
import { leftRecord } from '../daemon/banner.ts';
import { CALLER_EXIT_MS, launch } from '../daemon/launch.ts';
import { LineSink } from '../daemon/line-sink.ts';
import { atLeast, isJsonLog, jsonLog, type Log, logWarnings, reportingLosses, textLog } from '../daemon/log.ts';
import { validateAtStart } from '../daemon/validate.ts';
import type { AgentSignals } from './agent-signals.ts';
import type { Invocation } from './command.ts';
import { warn } from './errors.ts';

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
	const asJson = json || isJsonLog(format, terminal);
	const level = { least: logLevel };
	const log = atLeast(level, reportingLosses(asJson ? jsonLog(nodeId, sink) : textLog(terminal), sink));
	if (asJson) for (const reason of warnings) log.write({ level: 'warn', event: 'config', reason });
	else warn(warnings, terminal);
	logWarnings(log);
	const validated = await validateAtStart(loaded, log);
	signals.leaveOnSignal();
	const { agent, reload } = await launch(validated, {
		loaded,
		load,
		level,
		log,
		terminal: asJson ? undefined : terminal,
		host: { lostLogLines: () => sink.lost },
	});
	signals.onReload(() => void reload.run());
	return untilLeft(agent, log, signals);
}

/** Runs until the first signal, a leave through the status API, or the end of the process that forked this one. */
async function untilLeft(running: Agent, log: Log, { stop }: AgentSignals): Promise<number> {
	const why = await Promise.race([stop, running.left.then(() => 'left' as const)]);
	if (why === 'orphaned') {
		await running.close();
		return 1;
	}
	log.write(leftRecord(await (why === 'left' ? running.left : running.leave())));
	await running.close();
	if (why === 'left') await setTimeout(CALLER_EXIT_MS);
	if (process.connected) process.disconnect?.();
	return 0;
}
