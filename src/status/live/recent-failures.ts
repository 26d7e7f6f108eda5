// Counts recent suspicions and deaths, because a member that flaps or keeps crashing is alive most of the time.

import { countText, plural, spanText, timesText } from '../../base/index.ts';
import type { LiveChange, WallMs } from './live.ts';

const WINDOW_MS = 120_000;
/** A member is unstable after this many failures, until it has had none for `STABLE_MS`. */
const UNSTABLE_FAILURES = 3;
const STABLE_MS = 30_000;

export interface Failures {
	readonly name: string;
	/** How often it became suspect or dead after being alive. */
	count: number;
	deaths: number;
	lastAt: WallMs;
}

/** The members that have failed recently, and have not left since; the one with the most failures first. */
export function recentFailures(changes: readonly LiveChange[], now: WallMs): Failures[] {
	const byName = new Map<string, Failures>();
	for (const [, at, name, from, to] of changes) {
		if (to === 'left') byName.delete(name);
		const isFailure = (from === 'alive' || from === 'suspect') && (to === 'suspect' || to === 'dead');
		if (!isFailure || now - at > WINDOW_MS) continue;
		const failures = byName.get(name) ?? { name, count: 0, deaths: 0, lastAt: at };
		if (from === 'alive') failures.count++;
		if (to === 'dead') failures.deaths++;
		failures.lastAt = at;
		byName.set(name, failures);
	}
	return [...byName.values()].filter(({ count, deaths }) => count + deaths > 0).sort((a, b) => b.count - a.count);
}

export function isUnstable({ count, lastAt }: Failures, now: WallMs): boolean {
	return count >= UNSTABLE_FAILURES && now - lastAt <= STABLE_MS;
}

/** The rest of a sentence that begins with the name of the member. */
export function failuresText({ count, deaths }: Failures, others: readonly Failures[] = []): string {
	const facts: string[] = [];
	if (count > deaths) facts.push(`suspected ${timesText(count)}`);
	if (deaths > 0) facts.push(`declared dead ${timesText(deaths)}`);
	return ` was ${facts.join(' and ')} in the last ${spanText(WINDOW_MS)}${othersText(others)}.`;
}

function othersText(others: readonly Failures[]): string {
	const died = others.filter(({ deaths }) => deaths > 0).length;
	const suspected = others.length - died;
	const were = (count: number): string => plural(count, 'other was', 'others were');
	if (died === 0) return suspected > 0 ? `; ${were(suspected)} suspected` : '';
	return `; ${were(died)} declared dead${suspected > 0 ? `, and ${countText(suspected)} suspected` : ''}`;
}
