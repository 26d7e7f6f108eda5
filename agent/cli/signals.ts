// Turns Ctrl-C and SIGTERM into an AbortSignal.

/** Aborts at the first SIGINT or SIGTERM; the next one ends the process. */
export function interrupted(): AbortSignal {
	return listen().signal;
}

/**
 * Runs work that the first SIGINT or SIGTERM aborts. A second signal, or one after the work, terminates the process.
 */
export async function interruptible<T>(work: (stop: AbortSignal) => Promise<T>): Promise<T> {
	const { signal, off } = listen();
	try {
		return await work(signal);
	} finally {
		off();
	}
}

function listen(): { readonly signal: AbortSignal; readonly off: () => void } {
	const controller = new AbortController();
	const off = (): void => void process.off('SIGINT', stop).off('SIGTERM', stop);
	const stop = (): void => {
		off();
		controller.abort();
	};
	process.on('SIGINT', stop).on('SIGTERM', stop);
	return { signal: controller.signal, off };
}
