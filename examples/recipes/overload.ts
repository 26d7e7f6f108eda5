// Keeps an overloaded handler useful: it rejects excess requests at once, so that the others get their replies in time.
//
// Choose as the limit what the handler finishes in a fifth of its callers' timeout, by default in one second. A much
// lower limit rejects harmless bursts. With a limit that takes the whole timeout to work off, replies come too late.
// Give everything that the handler awaits a timeout, because a call that never finishes keeps its place.

import { setImmediate } from 'node:timers/promises';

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

let lastTurn = Promise.resolve();

/** Lets its callers continue one at a time, each in its own turn of the event loop. */
export function ownTurn(): Promise<void> {
	lastTurn = lastTurn.then(() => setImmediate());
	return lastTurn;
}
