// Turns Ctrl-C and SIGTERM into an AbortSignal.

/** Aborts at the first SIGINT or SIGTERM; the next one ends the process. */
export function interrupted(): AbortSignal {
	const controller = new AbortController();
	const stop = (): void => {
		process.off('SIGINT', stop);
		process.off('SIGTERM', stop);
		controller.abort();
	};
	process.on('SIGINT', stop);
	process.on('SIGTERM', stop);
	return controller.signal;
}

/**
 * Runs work that the first SIGINT or SIGTERM aborts. A second signal, or one after the work, terminates the process.
 */
export async function interruptible<T>(work: (stop: AbortSignal) => Promise<T>): Promise<T> {
	const controller = new AbortController();
	const stop = (): void => {
		off();
		controller.abort();
	};
	const off = (): void => {
		process.off('SIGINT', stop);
		process.off('SIGTERM', stop);
	};
	process.on('SIGINT', stop);
	process.on('SIGTERM', stop);
	try {
		return await work(controller.signal);
	} finally {
		off();
	}
}
