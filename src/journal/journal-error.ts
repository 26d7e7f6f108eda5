// The error for journals that cannot be read.

/**
 * `NOT_A_JOURNAL`: another kind of file · `DAMAGED`: a record is invalid · `OTHER_VERSION`: only the version that wrote
 * it can read it · `DIFFERS`: in formats 1 and 2, executing the inputs gave other outputs than were recorded.
 */
export type JournalErrorCode = 'NOT_A_JOURNAL' | 'DAMAGED' | 'DIFFERS' | 'OTHER_VERSION';

export class JournalError extends Error {
	readonly code: JournalErrorCode;
	/** For `OTHER_VERSION`: the version that wrote the journal. */
	readonly version: string | undefined;

	constructor(
		code: JournalErrorCode,
		message: string,
		options: ErrorOptions & { readonly version?: string | undefined } = {},
	) {
		super(message, options);
		this.name = 'JournalError';
		this.code = code;
		this.version = options.version;
	}
}
