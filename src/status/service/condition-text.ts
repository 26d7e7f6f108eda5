// Words a condition. It is apart from the decision, so that the page does not load that.

import { splitAdvice } from '../format/command-line.ts';
import type { ServiceCondition } from './conditions.ts';

/** The cause and its time, as one clause. */
export function causeText({ code, cause, at }: ServiceCondition, timeText: (wallMs: number) => string): string {
	const time = `${code === 'messages-lost' ? 'last at' : 'since'} ${timeText(at)}`;
	return cause.endsWith(')') ? `${cause}, ${time}` : `${cause} (${time})`;
}

/** The problem, its cause and the advice, as one clause. */
export function conditionText({ title, cause, advice, unreachable }: ServiceCondition): string {
	// The cause of a wrong address repeats the title.
	return unreachable === undefined ? `${title}: ${cause}; ${advice}` : `${cause}; ${advice}`;
}

/** The name of a host or an account at the start keeps its case, and a command stays as it must be typed. */
export function sentence(clause: string): string {
	const { before, command, after } = splitAdvice(clause);
	const end = command && !after ? '' : '.';
	if (command && !before) return `Try: ${clause}${end}`;
	if (/^\w+[.:-]\w/.test(clause)) return `${clause}${end}`;
	return `${clause.charAt(0).toUpperCase()}${clause.slice(1)}${end}`;
}
