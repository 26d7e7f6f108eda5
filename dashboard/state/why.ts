// Converts a `why` document into the inspector's timeline and probe diagram.

import type { Clock } from '../../src/base/index.ts';
import type { TimelineLine, WhyDocument } from '../../src/status/index.ts';
import type { MemberState } from '../../src/swim/index.ts';
import type { ProbePaths } from '../draw/index.ts';
import { capital, pageText } from './words.ts';

/** The marker of a timeline step: the resulting state, a plain observation, or the current time. */
export type StepMark = MemberState | 'fact' | 'now';

export interface Step {
	readonly at: number;
	readonly mark: StepMark;
	readonly title: string;
	readonly text: string;
	/** Whether to emphasize the step: true for state changes and the current time. */
	readonly strong: boolean;
}

const MARKS: Readonly<Partial<Record<TimelineLine['kind'], StepMark>>> = {
	ack: 'alive',
	alive: 'alive',
	suspect: 'suspect',
	confirmed: 'suspect',
	dead: 'dead',
	expected: 'dead',
	left: 'left',
	refuted: 'alive',
	now: 'now',
};

const STRONG: ReadonlySet<TimelineLine['kind']> = new Set(['alive', 'suspect', 'dead', 'left', 'forgotten', 'now']);

/** Returns the timeline steps, oldest first. */
export function stepsOf({ timeline }: WhyDocument, times: Clock): Step[] {
	return timeline.map(({ at, kind, title, text }) => ({
		at: Date.parse(at),
		mark: MARKS[kind] ?? 'fact',
		title: capital(title),
		text: pageText(text, times),
		strong: STRONG.has(kind),
	}));
}

/** Whether the document tells of something that happened after `atMs`, when the member had the state `then`. */
export function isLater({ state, timeline }: WhyDocument, then: MemberState | undefined, atMs: number): boolean {
	return (
		state !== then || timeline.some(({ at, kind }) => kind !== 'now' && kind !== 'expected' && Date.parse(at) > atMs)
	);
}

/** Returns the diagram data of the failed probe, if there is one. */
export function pathsOf({ member, state, probe }: WhyDocument): ProbePaths | undefined {
	if (!probe) return undefined;
	const targetState = state === 'forgotten' ? 'left' : state;
	return {
		from: 'this node',
		target: member,
		targetState,
		direct: `no ack in ${probe.ackTimeoutMs} ms`,
		helpers: probe.helpers.map(({ name, answer }) => ({ name, answer: answer ?? 'silent' })),
	};
}
