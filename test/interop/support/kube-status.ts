// Error responses of the fake API server, as Status objects.

export interface StatusBody {
	readonly kind: 'Status';
	readonly apiVersion: 'v1';
	readonly metadata: Record<string, never>;
	readonly status: 'Failure' | 'Success';
	readonly message?: string;
	readonly reason?: string;
	readonly details?: Readonly<Record<string, unknown>>;
	readonly code?: number;
}

/** Thrown to respond with an error. */
export class StatusError extends Error {
	readonly code: number;
	readonly reason: string;
	readonly details: Readonly<Record<string, unknown>> | undefined;

	constructor(code: number, reason: string, message: string, details?: Readonly<Record<string, unknown>>) {
		super(message);
		this.code = code;
		this.reason = reason;
		this.details = details;
	}

	get body(): StatusBody {
		const { message, reason, code } = this;
		const details = this.details && { details: this.details };
		return { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Failure', message, reason, ...details, code };
	}
}

export function unauthorized(): StatusError {
	return new StatusError(401, 'Unauthorized', 'Unauthorized');
}

/** The error for a watch or list continuation whose resource version was compacted. */
export function expired(message: string): StatusError {
	return new StatusError(410, 'Expired', message);
}
