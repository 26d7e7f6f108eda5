// Sends requests for changing keys at a steady rate, while a test restarts a service.

import { type Outcome, outcomeOf } from '../support/balancer.ts';

const INTERVAL_MS = 20;

/** Runs the action under load, and returns the outcomes of all requests. `target` returns the URL for the next one. */
export async function underLoad(target: () => string | undefined, action: () => Promise<void>): Promise<Outcome[]> {
	const outcomes: Promise<Outcome>[] = [];
	const timer = setInterval(() => {
		const url = target();
		if (url !== undefined) outcomes.push(outcomeOf(`${url}/${outcomes.length % 50}`));
	}, INTERVAL_MS);
	await action().finally(() => clearInterval(timer));
	return Promise.all(outcomes);
}

/** The number of failed requests by status and text. */
export function failuresOf(outcomes: readonly Outcome[]): Record<string, number> {
	const counts: Record<string, number> = {};
	for (const failure of outcomes.filter(({ status }) => status !== 200).map(({ status, text }) => `${status} ${text}`))
		counts[failure] = (counts[failure] ?? 0) + 1;
	return counts;
}
