// The types of the frozen engine, as far as the converter uses it. Only the JavaScript file is generated.

import type { JournalError as CurrentJournalError } from '../../../src/journal/index.ts';
import type { Instant, Output, RecordableMachine } from '../../../src/swim/index.ts';

export declare class Replay {
	constructor(file: Uint8Array, options: { delegate(compat: string, extensionVersion: number): object | undefined });
	readonly header: { readonly wallMs: number };
	readonly machine: Omit<RecordableMachine, 'observer'> & RecordableMachine['observer'];
	/** Inputs executed so far, and how many of them a checkpoint has verified. */
	readonly inputs: number;
	readonly checkedInputs: number;
	/** Why the recording ended; undefined before the end, and in a truncated file. */
	readonly ended: string | undefined;
	/** Executes the next input. */
	next(): { readonly now: Instant; readonly outputs: readonly Output[] } | undefined;
}

export declare const JournalError: typeof CurrentJournalError;

export declare function createReplayDelegate(extensionVersion: number): object;
