// Bounds the concurrency of a subscriber, for example to protect a database. A full topic is no strict limit.
//
//   mesh.subscribe('row', withSemaphore(10, (message) => save(message.json())));

/** Wraps a subscriber, so that at most `limit` of its calls run at once. The others wait in their order. */
export function withSemaphore<Message>(limit: number, subscriber: (message: Message) => unknown) {
	let free = limit;
	const waiting: (() => void)[] = [];
	return async (message: Message): Promise<void> => {
		if (free > 0) free--;
		else await new Promise<void>((resolve) => waiting.push(resolve));
		try {
			await subscriber(message);
		} finally {
			const next = waiting.shift();
			if (next) next();
			else free++;
		}
	};
}
