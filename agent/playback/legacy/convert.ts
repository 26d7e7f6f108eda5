// Converts a journal of format 1 or 2 to format 3 by running its inputs through the frozen engine and recording the
// results.

import {
	type Header,
	JournalError,
	type JournalReader,
	type JournalRecord,
	Recorder,
} from '../../../src/journal/index.ts';
import { DEFAULTS, type Instant } from '../../../src/swim/index.ts';
import { createReplayDelegate, JournalError as EngineError, Replay } from './engine.generated.js';

/**
 * Executes inputs only as records are read. `stopMs`: the time since the first input at which the reader will stop.
 * @throws {JournalError}
 */
export function convertJournal(file: Uint8Array, stopMs: number = Number.POSITIVE_INFINITY): JournalReader {
	const delegate = (compat: string, version: number): object | undefined =>
		compat === 'serf' ? createReplayDelegate(version) : undefined;
	const replay = withCurrentErrors(() => new Replay(file, { delegate }));
	const pending: JournalRecord[] = [];
	let header!: Header;
	const recorder = new Recorder({
		// The frozen machine is its own observer.
		machine: Object.assign(replay.machine, { observer: replay.machine }),
		wallOffsetMs: () => replay.header.wallMs,
		write(record, before) {
			header ??= before.header();
			pending.push(record);
		},
	});
	let now: Instant = 0;

	/** Executes the next input; false at the end of the file. */
	function advance(): boolean {
		const step = withCurrentErrors(() => replay.next());
		now = step?.now ?? now;
		const events = step?.outputs.filter((output) => output.type === 'event').map(({ event }) => event) ?? [];
		if (step === undefined || header === undefined || now - header.at >= stopMs) recorder.flush(now, events);
		else recorder.step(now, events);
		return step !== undefined;
	}

	function* records(): Generator<JournalRecord> {
		do yield* pending.splice(0);
		while (advance());
		yield* pending;
		if (replay.ended !== undefined) yield { type: 'end', at: now, reason: replay.ended };
	}

	advance();
	return { header: { ...header, config: { ...DEFAULTS, ...header.config } }, records: records(), progress: replay };
}

function withCurrentErrors<T>(run: () => T): T {
	try {
		return run();
	} catch (error) {
		if (!(error instanceof EngineError)) throw error;
		throw currentError(error);
	}
}

function currentError(cause: JournalError): JournalError {
	return new JournalError(cause.code, cause.message, { cause, version: cause.version });
}
