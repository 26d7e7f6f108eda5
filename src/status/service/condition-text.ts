// Words a condition. It is apart from the decision, so that the page does not load that.

import type { Condition } from './conditions.ts';

/** The cause and its time, as one clause. */
export function causeText({ code, cause, at }: Condition, timeText: (wallMs: number) => string): string {
	return `${cause} (${code === 'messages-lost' ? 'last at' : 'since'} ${timeText(at)})`;
}

export function sentence(clause: string): string {
	return `${clause.charAt(0).toUpperCase()}${clause.slice(1)}.`;
}
