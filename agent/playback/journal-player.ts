// Replays a journal step by step and provides the state of its node after each step.

import {
	isBinaryJournal,
	JournalError,
	type JournalReader,
	type ProbeResult,
	RecordedNode,
	readJournal,
} from '../../src/journal/index.ts';
import { NodeStatus, type StatusSource } from '../../src/status/index.ts';
import type { Instant, MeshEvent } from '../../src/swim/index.ts';
import { CliError } from '../cli/errors.ts';

/** A journal file of any format. */
export interface Journal {
	/** Formats 1 and 2 consist of inputs, which are executed again. */
	readonly unit: 'record' | 'input';
	/** Starts a pass. `stopMs`: the elapsed time at which the caller will stop. */
	read(stopMs?: number): JournalReader;
}

/** Loads the frozen engine only for a file that needs it. That engine needs the whole file in memory. */
export async function loadJournal(chunks: Iterable<Uint8Array>): Promise<Journal> {
	const [start = new Uint8Array()] = chunks;
	if (!isBinaryJournal(start)) return { unit: 'record', read: () => readJournal(chunks) };
	const file = Buffer.concat([...chunks]);
	const { convertJournal } = await import('./legacy/convert.ts');
	return { unit: 'input', read: (stopMs) => convertJournal(file, stopMs) };
}

export class JournalPlayer {
	readonly source: StatusSource;
	/** Why the recording ended; undefined before the end, and in a truncated file. */
	ended: string | undefined;
	readonly #reader: JournalReader;
	readonly #node: RecordedNode;
	readonly #status: NodeStatus;
	readonly #steps: Iterator<MeshEvent[], undefined>;

	/** @throws {CliError} if the file is not a journal. */
	constructor(journal: Journal, stopMs?: number) {
		this.#reader = explained(() => journal.read(stopMs));
		const node = new RecordedNode(this.#reader.header);
		this.#node = node;
		this.#status = new NodeStatus({
			machine: node,
			now: () => node.now,
			wallMs: (instant) => Math.round(node.gauges.wallMs + instant),
		});
		this.source = this.#status.source;
		this.#steps = this.#play();
	}

	get progress(): JournalReader['progress'] {
		return this.#reader.progress;
	}

	/** False if the journal ends before the first step of its node. */
	get hasStarted(): boolean {
		return this.#node.member(this.#node.config.name) !== undefined;
	}

	/** Time since the start of the file. */
	get elapsedMs(): number {
		return this.elapsedAt(this.#node.now);
	}

	/** Converts a time of the node's clock to the time since the start of the file. */
	elapsedAt(instant: Instant): number {
		return instant - this.#reader.header.at;
	}

	/**
	 * Advances to the next probe result or status record, and returns the events up to it; `undefined` at the end.
	 * @throws {CliError} if the file is damaged.
	 */
	step(): MeshEvent[] | undefined {
		return explained(() => this.#steps.next().value);
	}

	*#play(): Generator<MeshEvent[], undefined> {
		const events: MeshEvent[] = [];
		// Probes of the same instant as a status record follow it, so that its traffic counts for the second that ended.
		const simultaneous: ProbeResult[] = [];
		const complete = (): MeshEvent[] => {
			for (const probe of simultaneous.splice(0)) this.#report(probe);
			for (const event of events) this.#status.note(event);
			return events.splice(0);
		};
		for (const record of this.#reader.records) {
			if (record.type === 'probes') yield* this.#playProbes(record.probes, record.at, simultaneous);
			else this.#node.apply(record);
			if (record.type === 'event') events.push(record.event);
			else if (record.type === 'status') yield complete();
			else if (record.type === 'end') this.ended = record.reason;
		}
		yield complete();
	}

	*#playProbes(probes: readonly ProbeResult[], at: Instant, simultaneous: ProbeResult[]): Generator<MeshEvent[]> {
		for (const probe of probes) {
			this.#node.applyProbe(probe, at);
			if (this.#node.now >= at) simultaneous.push(probe);
			else {
				this.#report(probe);
				yield [];
			}
		}
	}

	#report([member, , rttMs, view, answer]: ProbeResult): void {
		const node = this.#node;
		node.observer.onProbe?.(member, answer ?? 'direct', rttMs);
		if (view !== null) node.observer.onDigest?.(member, view === true ? node.digest : view, view === true);
	}
}

function explained<T>(run: () => T): T {
	try {
		return run();
	} catch (error) {
		if (!(error instanceof JournalError)) throw error;
		throw journalFailure(error);
	}
}

function journalFailure(error: JournalError): CliError {
	const { code, message, version } = error;
	if (code === 'OTHER_VERSION') {
		const hints = version === undefined ? [] : [`npx longbow-mesh@${version} replay <file>`];
		return new CliError(message, { code, cause: error, hints });
	}
	if (code !== 'DIFFERS') return new CliError(message, { code, cause: error });
	const [what = message, hashes = ''] = message.split(': ');
	const why = `${hashes}. It was recorded by another version of longbow-mesh, or this is a bug in longbow-mesh.`;
	return new CliError(what, {
		code,
		cause: error,
		why,
		hints: ['replay it with the version that recorded it; if that fails too, please report it with the journal'],
	});
}
