// The agent's log, as JSON lines or as text.

import { jsonLine, type Terminal } from '../cli/terminal.ts';
import type { AgentConfig } from '../config/index.ts';
import type { LineSink } from './line-sink.ts';
import { textLine } from './log-line.ts';
import type { LogLevel, LogRecord } from './log-record.ts';

export interface Log {
	/** `wallMs`: time of the event in milliseconds since 1970; default now. */
	write(record: LogRecord, wallMs?: number): void;
}

export function isJsonLog(format: AgentConfig['log'], terminal: Terminal): boolean {
	return format === 'json' || (format === 'auto' && !terminal.isTTY);
}

/**
 * One object per line with the keys `level time event component node member from to reason code`, in this order;
 * keys that do not apply are omitted.
 */
export function jsonLog(node: string, sink: Pick<LineSink, 'write'>): Log {
	return {
		write({ level, event, component, member, from, to, code, reason, details }, wallMs = Date.now()) {
			const time = new Date(wallMs).toISOString();
			sink.write(`${jsonLine({ level, time, event, component, node, member, from, to, reason, code, ...details })}\n`);
		},
	};
}

export function textLog(terminal: Terminal): Log {
	return {
		write(record, wallMs = Date.now()) {
			terminal.out(textLine(record, wallMs, terminal));
		},
	};
}

/** Adds a line about lost lines as soon as the log can be written again. */
export function reportingLosses(log: Log, sink: Pick<LineSink, 'lost' | 'reason'>): Log {
	let reported = 0;
	return {
		write(record, wallMs) {
			const before = sink.lost;
			log.write(record, wallMs);
			if (sink.lost !== before || before === reported) return;
			const reason = `${before - reported} lines could not be written: ${sink.reason}`;
			log.write({ level: 'warn', event: 'lost', component: 'log', reason });
			if (sink.lost === before) reported = before;
		},
	};
}

const SEVERITY: Readonly<Record<LogLevel, number>> = { info: 0, warn: 1, error: 2 };

/** Writes the warnings of the process to the log, instead of stderr, where they would not have its format. */
export function logWarnings(log: Log): void {
	process.removeAllListeners('warning').on('warning', (warning) => log.write(warningRecord(warning)));
}

interface Warning {
	readonly message: string;
	readonly code?: string;
	readonly detail?: string;
}

export function warningRecord({ message, code, detail }: Warning): LogRecord {
	const reason = detail === undefined ? message : `${message}: ${detail}`;
	return { level: 'warn', event: 'warning', component: 'process', code, reason };
}

/** The lowest level that is written. It can be replaced at any time. */
export interface Level {
	least: LogLevel;
}

/** Drops records below a level. */
export function atLeast(level: Readonly<Level>, log: Log): Log {
	return {
		write(record, wallMs) {
			if (SEVERITY[record.level] >= SEVERITY[level.least]) log.write(record, wallMs);
		},
	};
}

/** Buffers records until `release`, so that the banner is printed first. */
export function heldLog(log: Log): Log & { release(): void } {
	let held: [LogRecord, number][] | undefined = [];
	return {
		write(record, wallMs = Date.now()) {
			if (held) held.push([record, wallMs]);
			else log.write(record, wallMs);
		},
		release() {
			const records = held ?? [];
			held = undefined;
			for (const [record, wallMs] of records) log.write(record, wallMs);
		},
	};
}
