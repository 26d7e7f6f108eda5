// Texts of the demo: log events of the observed agent, and the keys that moved because of them.

import type { RingObject } from '../../src/status/index.ts';
import { STATE_NAMES } from '../../src/swim/index.ts';
import { percent } from '../cli/member-rows.ts';
import type { Terminal } from '../cli/terminal.ts';
import type { LogLine } from './node.ts';

type Cause = readonly [step: string, reason: RegExp, text: string];

/** Plain words for the reasons in the log, whose details `why` has. The first match counts; other reasons stay. */
const CAUSES: readonly Cause[] = [
	['suspect', /.*TCP refused.*/, 'its port refuses connections'],
	['suspect', /^learned by gossip, suspected by (.+)/, 'it does not answer $1'],
	['suspect', /.*/, 'it does not answer'],
	['confirmed', /^by (.+); waits.*/, 'it does not answer $1 either'],
	['dead', /.*refused TCP.*/, 'its process has ended'],
	['dead', /^learned by gossip.*/, 'another member has declared it dead'],
	['dead', /.*/, 'it did not answer in time'],
	['alive', /^it (refuted|answered).*/, 'it answers again'],
	['alive', /^learned by gossip.*/, 'it joined'],
	['refuted', /.*/, 'it was suspected, and has announced that it is alive'],
];

/** `◐ demo-2   suspect    it does not answer`; `undefined` for events that the demo does not show. */
export function eventText(line: LogLine, terminal: Terminal): string | undefined {
	const { event, member = '', to, reason = '' } = line;
	const name = member.padEnd(NAME_WIDTH);
	if (event === 'confirmed') return `${terminal.glyph('suspect')} ${name} confirmed  ${plainCause(event, reason)}`;
	if (event === 'refuted') return `${terminal.glyph('alive')} ${name} refuted    ${plainCause(event, reason)}`;
	const state = event === 'state' ? STATE_NAMES.find((each) => each === to) : undefined;
	if (!state) return undefined;
	return `${terminal.glyph(state)} ${name} ${terminal.word(state, 9)}  ${plainCause(state, reason)}`;
}

function plainCause(step: string, reason: string): string {
	const cause = CAUSES.find(([each, pattern]) => each === step && pattern.test(reason));
	return cause ? reason.replace(cause[1], cause[2]) : reason;
}

const NAME_WIDTH = 8;

export type Shares = ReadonlyMap<string, number>;

export function sharesOf(ring: RingObject): Shares {
	return new Map((ring.shares ?? []).map(({ member, share }) => [member, share]));
}

/** `34.0% of keys move: demo-0 +16.8%, demo-1 +17.2%; every key has an owner`; `undefined` if none moved. */
export function movedText(before: Shares, after: Shares): string | undefined {
	const gains = [...after]
		.map(([member, share]) => ({ member, gain: share - (before.get(member) ?? 0) }))
		.filter(({ gain }) => gain > 1e-9);
	const moved = gains.reduce((sum, { gain }) => sum + gain, 0);
	if (moved === 0) return undefined;
	const total = [...after.values()].reduce((sum, share) => sum + share, 0);
	const heirs = gains.map(({ member, gain }) => `${member} +${percent(gain)}`).join(', ');
	const owned = Math.abs(total - 1) < 1e-6 ? '; every key has an owner' : '';
	return `${percent(moved)} of keys move: ${heirs}${owned}`;
}
