// A rate limiter: the owner of a user counts that user's requests, whichever process receives them.

import type { Mesh } from 'longbow-mesh';

export const LIMIT = 10;
export const TIMEOUT_MS = 2_000;
const WINDOW_MS = 1_000;

export type Verdict = { readonly allowed: boolean; readonly window: number; readonly by: string };
export type Limiter = (user: string) => Promise<Verdict>;
export type LimiterTopics = { count(user: string): Verdict };

export function createLimiter(mesh: Mesh<LimiterTopics>, onError: (error: unknown) => void, now = Date.now): Limiter {
	const counts = new Map<string, number>();
	let window = 0;
	function count(user: string): Verdict {
		const current = Math.floor(now() / WINDOW_MS);
		if (current !== window) counts.clear();
		window = current;
		const used = (counts.get(user) ?? 0) + 1;
		counts.set(user, used);
		return { allowed: used <= LIMIT, window, by: mesh.name };
	}
	mesh.handle('count', (message) => count(message.text()));

	return async (user) => {
		try {
			const [owner] = mesh.route(user);
			return (await mesh.request(owner, 'count', user, { timeoutMs: TIMEOUT_MS })).json();
		} catch (error) {
			onError(error);
			return count(user); // until the owner's failure is detected, each process counts for itself
		}
	};
}
