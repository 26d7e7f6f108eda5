// Protects a pool from short peaks: it rejects excess requests at once, while the node itself waits for a first timeout.
//
// Choose as the limit what the handler finishes in a fifth of its callers' timeout, by default in one second. A much
// lower limit rejects harmless bursts. With a limit that takes the whole timeout to work off, replies come too late.
// Give everything that the handler awaits a timeout, because a call that never finishes keeps its place.
//
// A Serf cluster has no error replies, so a rejected call times out, and its owner warns with MESH_LISTENER_FAILED. There,
// return a reply that says "overloaded" instead of throwing.

/** Wraps a handler, so that it has at most `limit` unfinished calls. */
export function limited<Message, Reply>(limit: number, handler: (message: Message) => Reply | Promise<Reply>) {
	let unfinished = 0;
	return async (message: Message): Promise<Reply> => {
		if (unfinished >= limit) throw Object.assign(new Error('the handler is overloaded'), { code: 'OVERLOADED' });
		unfinished++;
		try {
			return await handler(message);
		} finally {
			unfinished--;
		}
	};
}
