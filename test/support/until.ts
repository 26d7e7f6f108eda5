// Polls a condition in real time, with a timeout. Tests and benchmarks use this instead of sleeping.

type Condition = () => boolean | Promise<boolean>;

/** Resolves to true as soon as the condition holds, or to false after `withinMs`. */
export async function holdsWithin(holds: Condition, withinMs: number, pollMs = 10): Promise<boolean> {
	const deadline = performance.now() + withinMs;
	while (!(await holds())) {
		if (performance.now() > deadline) return false;
		await new Promise((resolve) => setTimeout(resolve, pollMs));
	}
	return true;
}

/** Resolves as soon as the condition holds. Rejects after `withinMs` with an error that includes `what`. */
export async function until(what: string, holds: Condition, withinMs = 15_000, pollMs?: number): Promise<void> {
	if (!(await holdsWithin(holds, withinMs, pollMs))) throw new Error(`not within ${withinMs} ms: ${what}`);
}
