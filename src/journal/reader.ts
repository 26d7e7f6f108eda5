// Reads a journal of format 3, line by line.

import { type JsonLimits, jsonSizeProblem } from '../base/index.ts';
import { DEFAULTS } from '../swim/index.ts';
import { FORMAT, type Header, type JournalRecord, startsLikeJournal } from './format.ts';
import { JournalError } from './journal-error.ts';
import { LINE_BYTES_MAX, linesOf } from './lines.ts';
import { invalidHeaderField, invalidRecordField, isObject, isUnknown } from './schema.ts';

/** One pass through a journal. */
export interface JournalReader {
	readonly header: Header;
	/** Skips unknown types, and ends before a truncated last record. @throws {JournalError} */
	readonly records: Iterable<JournalRecord>;
	/** Records read so far, and how many of them were checked. */
	readonly progress: { readonly inputs: number; readonly checkedInputs: number };
}

type Fields = Readonly<Record<string, unknown>>;

/** Enough for the header of 200,000 members, which is about as long as a line can be. */
const LINE_LIMITS: JsonLimits = { values: 6_000_000, collections: 1_000_000, names: 500_000 };

/**
 * Reads chunks only as records are needed. The first chunk must contain the signature.
 * @throws {JournalError} `NOT_A_JOURNAL`, `DAMAGED` or `OTHER_VERSION`.
 */
export function readJournal(file: Uint8Array | Iterable<Uint8Array>): JournalReader {
	const lines = objectsOf(withSignature(file instanceof Uint8Array ? [file] : file));
	const first = lines.next();
	if (first.done) throw new JournalError('DAMAGED', 'the journal ends before its header is complete');
	const progress = { inputs: 1, checkedInputs: 1 };
	function* records(): Generator<JournalRecord> {
		for (const [fields, line] of lines) {
			progress.checkedInputs = ++progress.inputs;
			if (isUnknown(fields)) continue;
			rejectField(invalidRecordField(fields), line);
			yield fields as unknown as JournalRecord;
		}
	}
	return { header: headerOf(first.value[0]), records: records(), progress };
}

function* withSignature(chunks: Iterable<Uint8Array>): Generator<Uint8Array> {
	let isFirst = true;
	for (const chunk of chunks) {
		if (isFirst && !startsLikeJournal(chunk))
			throw new JournalError('NOT_A_JOURNAL', 'this file is not a longbow-mesh journal');
		isFirst = false;
		yield chunk;
	}
}

function headerOf(line: Fields): Header {
	const { format, version } = line;
	if (typeof format !== 'number') rejectField('format', 1);
	if (format !== FORMAT) {
		const message = `the journal has format ${format}, but this version reads formats 1 to ${FORMAT}`;
		// Validate the version, because it is inserted into a suggested shell command.
		const isVersion = typeof version === 'string' && /^\d[\w.+-]{0,40}$/.test(version);
		throw new JournalError('OTHER_VERSION', message, { version: isVersion ? version : undefined });
	}
	rejectField(invalidHeaderField(line), 1);
	const header = line as unknown as Header;
	return { ...header, config: { ...DEFAULTS, ...header.config } };
}

/** An editor may have added a line feed to a truncated last record. */
function* objectsOf(chunks: Iterable<Uint8Array>): Generator<readonly [fields: Fields, line: number]> {
	const lines = linesOf(chunks);
	for (const { number, text, isTerminated } of lines) {
		// A crash of the host can leave any number of zeros at the end of a file.
		if (text === undefined && !isTerminated) return;
		if (text === undefined) throw damaged(number, `it is longer than the limit of ${LINE_BYTES_MAX / 2 ** 20} MiB`);
		const problem = jsonSizeProblem(text, 'it', LINE_LIMITS);
		if (problem !== undefined) throw damaged(number, problem);
		const value = parsed(text);
		if (isObject(value)) yield [value, number];
		else if (isTerminated && !(text.startsWith('{') && !text.endsWith('}') && lines.next().done))
			throw damaged(number, 'it is not a JSON object');
	}
}

function parsed(text: string): unknown {
	try {
		return JSON.parse(text);
	} catch {
		return undefined;
	}
}

function rejectField(name: string | undefined, line: number): void {
	if (name !== undefined) throw damaged(line, `its field "${name}" is missing or invalid`);
}

function damaged(line: number, problem: string): JournalError {
	return new JournalError('DAMAGED', `the journal is damaged at line ${line}: ${problem}`);
}
