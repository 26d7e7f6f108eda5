// Polls a condition in real time, with a timeout. Tests and benchmarks use this instead of sleeping.

type Falsy = undefined | null | false | 0 | '';
type Condition<T> = () => T | Falsy | Promise<T | Falsy>;

/** An asynchronous condition usually costs a request or a process, so it is polled less often. */
const POLL_MS = { synchronous: 10, asynchronous: 50 };

async function poll<T>(condition: Condition<T>, withinMs: number, pollMs?: number): Promise<T | undefined> {
	const deadline = performance.now() + withinMs;
	for (;;) {
		const result = condition();
		const value = await result;
		if (value) return value;
		if (performance.now() > deadline) return undefined;
		const pauseMs = pollMs ?? (result instanceof Promise ? POLL_MS.asynchronous : POLL_MS.synchronous);
		await new Promise((resolve) => setTimeout(resolve, pauseMs));
	}
}

/** Resolves to true as soon as the condition holds, or to false after `withinMs`. */
export async function holdsWithin(holds: Condition<true>, withinMs: number, pollMs = 10): Promise<boolean> {
	return (await poll(holds, withinMs, pollMs)) ?? false;
}

/** Resolves to the first truthy value of the condition. Rejects after `withinMs` with an error that includes `what`. */
export async function until<T>(what: string, condition: Condition<T>, withinMs = 20_000, pollMs?: number): Promise<T> {
	const value = await poll(condition, withinMs, pollMs);
	if (value === undefined) throw new Error(`not within ${withinMs} ms: ${what}`);
	return value;
}
