// Reads a journal of format 3, line by line.

import { DEFAULTS } from '../swim/index.ts';
import { FORMAT, type Header, type JournalRecord, startsLikeJournal } from './format.ts';
import { JournalError } from './journal-error.ts';
import { invalidHeaderField, invalidRecordField, isObject, isUnknown } from './schema.ts';

/** One pass through a journal. */
export interface JournalReader {
	readonly header: Header;
	/** Skips unknown types, and ends before a truncated last record. @throws {JournalError} */
	readonly records: Iterable<JournalRecord>;
	/** Records read so far, and how many of them were checked. */
	readonly progress: { readonly inputs: number; readonly checkedInputs: number };
}

const LINE_FEED = 0x0a;

/** @throws {JournalError} `NOT_A_JOURNAL`, `DAMAGED` or `OTHER_VERSION`. */
export function readJournal(file: Uint8Array): JournalReader {
	if (!startsLikeJournal(file)) throw new JournalError('NOT_A_JOURNAL', 'this file is not a longbow-mesh journal');
	const lines = linesOf(file);
	const first = lines.next();
	if (first.done) throw new JournalError('DAMAGED', 'the journal ends before its header is complete');
	const progress = { inputs: 1, checkedInputs: 1 };
	function* records(): Generator<JournalRecord> {
		for (const line of lines) {
			progress.checkedInputs = ++progress.inputs;
			if (isUnknown(line)) continue;
			rejectField(invalidRecordField(line), progress.inputs);
			yield line as unknown as JournalRecord;
		}
	}
	return { header: headerOf(first.value), records: records(), progress };
}

function headerOf(line: Readonly<Record<string, unknown>>): Header {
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

function* linesOf(file: Uint8Array): Generator<Readonly<Record<string, unknown>>> {
	const bytes = Buffer.from(file.buffer, file.byteOffset, file.length);
	for (let start = 0, line = 1; start < bytes.length; line++) {
		const lineFeed = bytes.indexOf(LINE_FEED, start);
		const end = lineFeed < 0 ? bytes.length : lineFeed;
		const value = parsed(bytes.subarray(start, end));
		if (isObject(value)) yield value;
		else if (lineFeed >= 0) throw damaged(line, 'it is not a JSON object');
		start = end + 1;
	}
}

function parsed(line: Buffer): unknown {
	try {
		return JSON.parse(line.toString());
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
