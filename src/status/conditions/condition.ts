// The type of a condition, and its words. They are apart from the decisions, so that the page does not load those.

import { splitAdvice } from '../../base/index.ts';

/** A present problem that the states of the members do not show. Its texts are clauses that are safe to print. */
export interface Condition {
	/** Later versions can add values. */
	readonly code: ServiceCondition['code'] | 'health-check' | 'path-cut' | 'degraded' | 'topic-slow' | 'rejected';
	/** Set if the doctor only warns of it; otherwise its check fails. */
	readonly warning?: true;
	/** The member that `cause` is about, which can be this node. */
	readonly member?: string;
	/** Only with `isolated`: the name of this node or another member, if it is cut off by a wrong advertised address. */
	readonly unreachable?: string;
	/** Such as `2 jobs do not run`. */
	readonly title: string;
	/** The cause; of the oldest or worst case, if there are several. */
	readonly cause: string;
	readonly advice: string;
	/** When it began, if that is known; in milliseconds since 1970. */
	readonly at?: number;
}

/** A condition that stops the service on this node, or loses its messages. */
export interface ServiceCondition extends Condition {
	/** `messages-lost` also reports an overload or timeouts, so it can occur twice. Later versions can add values. */
	readonly code: 'isolated' | 'job-down' | 'topic-stalled' | 'messages-lost';
	/** When it began, or for `messages-lost` when it last occurred; in milliseconds since 1970. */
	readonly at: number;
}

/** The cause and its time, as one clause. */
export function causeText({ code, cause, at }: Condition, timeText: (wallMs: number) => string): string {
	if (at === undefined) return cause;
	const time = `${code === 'messages-lost' ? 'last at' : 'since'} ${timeText(at)}`;
	return cause.endsWith(')') ? `${cause}, ${time}` : `${cause} (${time})`;
}

/** The problem, its cause and the advice, as one clause. */
export function conditionText({ title, cause, advice, unreachable }: Condition): string {
	// The cause of a wrong address repeats the title.
	return unreachable === undefined ? `${title}: ${cause}; ${advice}` : `${cause}; ${advice}`;
}

/** The cause as a sentence, in which the name of a member keeps its case. */
export function causeSentence(condition: Condition, timeText: (wallMs: number) => string): string {
	const text = causeText(condition, timeText);
	return text.startsWith(`${condition.member} `) ? `${text}.` : sentence(text);
}

/** The name of a host or an account at the start keeps its case, and a command stays as it must be typed. */
export function sentence(clause: string): string {
	const { before, command, after } = splitAdvice(clause);
	const end = command && !after ? '' : '.';
	if (command && !before) return `Try: ${clause}${end}`;
	if (/^\w+[.:-]\w/.test(clause)) return `${clause}${end}`;
	return `${clause.charAt(0).toUpperCase()}${clause.slice(1)}${end}`;
}
