// journal: records the events and measurements of a node, and reads them back.
export { createFileJournal, DEFAULT_JOURNAL_BYTES, type FileJournal, type FileJournalOptions } from './file-journal.ts';
export {
	encodeRecord,
	type Header,
	isBinaryJournal,
	type JournalRecord,
	type ProbeResult,
	startsLikeJournal,
} from './format.ts';
export { JournalError } from './journal-error.ts';
export { type JournalReader, readJournal } from './reader.ts';
export { RecordedNode } from './recorded-node.ts';
export { Recorder } from './recorder.ts';
export { checkJournalPath } from './rotation.ts';
