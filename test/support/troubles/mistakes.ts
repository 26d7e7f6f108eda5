// Compares the answers of the tools with a row of the table of troubles.

import type { Answers } from './answers.ts';
import { causesIn } from './causes.ts';
import type { Trouble } from './table.ts';

/** A member that has crashed or left cannot be asked. */
export interface Sides {
	readonly healthy: Answers;
	readonly affected?: Answers;
}

export interface Statement {
	/** Such as `healthy doctor`. */
	readonly by: string;
	readonly text: string;
}

export function statementsOf(sides: Sides): Statement[] {
	return Object.entries(sides).flatMap(([side, answers]: [string, Answers]) =>
		Object.entries(answers).flatMap(([tool, texts]) => texts.map((text) => ({ by: `${side} ${tool}`, text }))),
	);
}

/** One line for each answer that lacks the cause, or names a wrong one. */
export function mistakesIn(statements: readonly Statement[], trouble: Trouble): string[] {
	const { cause, healthy, affected, never } = trouble;
	const mistakes: string[] = [];
	for (const { by, text } of statements) {
		const named = causesIn(text);
		const wrong = named.includes(cause) ? named.filter((each) => never.includes(each)) : named;
		if (wrong.length > 0) mistakes.push(`${by} blames ${wrong.join(', ')}: ${text}`);
	}
	for (const by of [...healthy.map((tool) => `healthy ${tool}`), ...affected.map((tool) => `affected ${tool}`)]) {
		const texts = statements.filter((each) => each.by === by).map(({ text }) => text);
		if (!texts.flatMap(causesIn).includes(cause)) mistakes.push(`${by} omits ${cause}: ${texts.join(' ')}`);
	}
	return mistakes;
}

/** The statements that a healthy cluster must not cause. */
export function alarmsIn(statements: readonly Statement[]): Statement[] {
	return statements.filter(({ by, text }) => by.endsWith('doctor') || causesIn(text).length > 0);
}
