// Text panels of the monitor: ring, events, keys, and answers of the agent.

import { type Clock, plural } from '../../src/base/index.ts';
import { type EventObject, type LiveSnapshot, stateChangeText } from '../../src/status/index.ts';
import { STATE_NAMES } from '../../src/swim/index.ts';
import { percent } from '../cli/member-rows.ts';
import type { MonitorState } from './state.ts';
import { fitted, type Line, line, piece, right, stateGlyph, wrapped } from './text.ts';

const SHARE_BAR = 40;

/** All lines; the caller scrolls. */
export function panelLines(state: MonitorState, snapshot: LiveSnapshot, columns: number, clock: Clock): Line[] {
	switch (state.panel) {
		case 'ring':
			return ringLines(snapshot);
		case 'events':
			return eventLines(snapshot, clock);
		case 'keys':
			return KEYS.map((text) => line(` ${text}`));
		case 'why':
		case 'doctor':
			return answerLines(state)
				.flatMap((text) => wrapped(` ${text}`, columns))
				.map((text) => line(text));
		case 'members':
			return [];
	}
	return state.panel satisfies never;
}

function answerLines({ answer, panel }: MonitorState): readonly string[] {
	if (answer?.lines) return answer.lines;
	if (panel === 'why') return [`Loading the explanation for ${answer?.about ?? ''} …`];
	return ['The doctor is running. This takes up to 10s.'];
}

function ringLines({ members, ring }: LiveSnapshot): Line[] {
	const owners = members.filter(({ share }) => share > 0).sort((a, b) => b.share - a.share || (a.ID < b.ID ? -1 : 1));
	const name = Math.min(32, Math.max(5, ...owners.map(({ ID }) => [...ID].length)));
	const weights = owners.map(({ Tags }) => Number(Tags.w ?? 1));
	const total = weights.reduce((sum, weight) => sum + weight, 0);
	const max = owners[0]?.share ?? 1;
	const head = ` ring ${ring.fingerprint}, ${plural(ring.owners, 'owner')}`;
	const rows = owners.map(({ ID, share }, i) => {
		const fair = (share * total) / (weights[i] as number);
		const bar = '█'.repeat(Math.round((share / max) * SHARE_BAR));
		return line(` ${fitted(ID, name)}  ${right(percent(share), 6)}  ${right(`${fair.toFixed(2)}x`, 6)}  ${bar}`);
	});
	return [line(head), [piece(` ${'OWNER'.padEnd(name)}  ${right('SHARE', 6)}  ${right('FAIR', 6)}`, 'dim')], ...rows];
}

/** Newest first. */
export function eventLines({ events }: LiveSnapshot, clock: Clock, max = events.length): Line[] {
	if (events.length === 0) return [line(' No events yet.')];
	return events
		.slice(-max)
		.reverse()
		.map((event) => eventLine(event, clock));
}

function eventLine(event: EventObject, clock: Clock): Line {
	const { at, type, member, from, to, reason } = event;
	const time = piece(` ${clock.milli(Date.parse(at))}  `);
	const about = `  ${member ?? 'this node'}  `;
	const [before, after] = [from, to].map((word) => STATE_NAMES.find((state) => state === word));
	if (type !== 'state') {
		const why = reason ?? (from === undefined ? '' : `${from} → ${to}`);
		return [time, piece(`     ·${about}${type}  ${why}`.trimEnd())];
	}
	return [
		time,
		...(before ? [stateGlyph(before), piece(' → ')] : [piece('  → ')]),
		after ? stateGlyph(after) : piece(' '),
		piece(`${about}${stateChangeText(event)}${reason ? `: ${reason}` : ''}`),
	];
}

const KEYS: readonly string[] = [
	'up down, j k    select a member; scroll in other panels',
	'Enter           explain the state of the selected member',
	'/               filter members by a part of their name; Esc shows all again',
	'm               members       r   ring: the share of each member',
	'e               events        d   doctor: checks the agent, takes up to 10s',
	'Space           pause the display; new events are counted',
	'Esc             back to the members',
	'q, Ctrl-C       quit',
	'',
	'● alive: answers          ◐ suspect: does not answer, but can still refute',
	'✕ dead: did not refute    ○ left: left gracefully; not a failure',
	'RTT: the last probes. A higher bar is slower, a full bar means no answer.',
	'KEYS: share of the ring. SEEN: time since the last answer to this node.',
	'The bar of a suspect shows the time until it is declared dead.',
];
