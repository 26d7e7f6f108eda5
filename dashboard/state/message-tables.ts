// The tables of the Service view for messages: by topic and by member.

import { ageText, agoText, bytesText, msText, plural } from '../../src/base/index.ts';
import { type LiveMissedMessages, type LiveService, type LiveTraffic, libraryTitle } from '../../src/status/index.ts';
import { figure, type Row, sizeText, type Table, type Viewer } from './service-table.ts';
import { AVERAGE_MS, averages, lostAt, memberRate, ratePlot, seriesOf } from './trail.ts';

const HISTORY_MS = 60_000;
/** How long a `missed` event is shown as a warning. The headline reports a loss for the same time. */
export const RECENT_MS = 300_000;

/** Topics with a problem have a row even if they are not among the busiest. */
export function topicsTable({ topics, slowTopics, stalledTopics }: LiveService, viewer: Viewer): Table | undefined {
	const problems = new Map<string, Pick<Row, 'mark' | 'note'>>();
	for (const { topic, since, running, dropped } of stalledTopics?.rows ?? []) {
		const note = `Stalled for ${ageText(viewer.now - since)}: ${plural(running, 'unfinished call')}, ${figure(dropped)} dropped.`;
		problems.set(topic, { mark: 'failed', note });
	}
	for (const { topic, running } of slowTopics?.rows ?? []) {
		const note = `Slow: its messages wait for ${plural(running, 'unfinished call')}.`;
		problems.set(topic, { mark: 'warning', note });
	}
	const { rows = [], total = 0 } = topics ?? {};
	const busiest = rows.map(({ topic }) => ({ topic, perS: usesPerS(topic, viewer) })).sort((a, b) => b.perS - a.perS);
	const names = new Set([...problems.keys(), ...busiest.map(({ topic }) => topic)]);
	if (names.size === 0) return undefined;
	return {
		title: 'Topics',
		about: `${rows.length < total ? `the busiest ${rows.length}` : plural(names.size, 'topic')} on this node, by rate`,
		columns: ['Topic', 'Last minute', '#Messages/s', '#Requests/s', '#Latency', '#Errors'],
		rows: [...names].map((name) => ({ ...topicRow(name, viewer), ...problems.get(name) })),
	};
}

/** The sum of the two rates in the row of a topic. */
function usesPerS(name: string, { trail, now }: Viewer): number {
	const { messagesPerS, requestsPerS } = averages(seriesOf(trail, now - AVERAGE_MS, name));
	return (messagesPerS ?? 0) + (requestsPerS ?? 0);
}

function topicRow(name: string, { trail, now }: Viewer): Row {
	const series = seriesOf(trail, now - HISTORY_MS, name);
	const { messagesPerS, requestsPerS, errorsPerS, latencyMs } = averages(
		series.filter(({ at }) => at >= now - AVERAGE_MS),
	);
	const { sent = 0, received = 0, requests = 0, handled = 0, errors = null } = series.at(-1) ?? {};
	return {
		mark: errorsPerS ? 'warning' : 'alive',
		name,
		title: libraryTitle(name),
		cells: [
			ratePlot(series, now - HISTORY_MS, now),
			figure(sent + received > 0 ? messagesPerS : null),
			figure(requests + handled > 0 ? requestsPerS : null),
			latencyMs === null ? '–' : msText(latencyMs),
			figure(errors),
		],
	};
}

/** The sender of a `missed` event has a row even if it is no longer a member, as after its crash. */
export function membersTable({ messages, missed }: LiveService, viewer: Viewer): Table | undefined {
	if (!messages) return undefined;
	const { now } = viewer;
	const events = missed?.events ?? [];
	const eventsOf = (member: string) => events.find(({ from }) => from === member);
	const others = events.filter(
		({ from, at }) => now - at < RECENT_MS && !messages.rows.some(({ member }) => member === from),
	);
	return {
		title: 'Messages by member',
		about: `${sizeText(messages, 'member')}; losses are totals`,
		columns: ['Member', '#Out/s', '#In/s', '#Queued', '#Lost', '#Missed'],
		rows: [
			...messages.rows.map((traffic) => memberRow(traffic, eventsOf(traffic.member), viewer)),
			...others.map(
				(each): Row => ({
					mark: 'warning',
					name: each.from ?? 'any member',
					cells: ['–', '–', '–', '–', 'maybe'],
					note: eventsText(each, now),
				}),
			),
		],
	};
}

type Events = LiveMissedMessages['events'][number];

function memberRow(traffic: LiveTraffic, events: Events | undefined, { trail, now }: Viewer): Row {
	const { member, queuedMessages, queuedBytes, lost, missed } = traffic;
	const newlyLost = lost - (lostAt(trail, now - HISTORY_MS, member) ?? lost);
	const notes = [
		...(events && now - events.at < RECENT_MS ? [eventsText(events, now)] : []),
		...(newlyLost > 0 ? [`It has not acknowledged ${plural(newlyLost, 'message')} in the last minute.`] : []),
	];
	const note = notes.join(' ') || undefined;
	return {
		mark: note ? 'warning' : 'alive',
		name: member,
		cells: [
			figure(memberRate(trail, now, member, 'sentPerS')),
			figure(memberRate(trail, now, member, 'receivedPerS')),
			queuedMessages === 0 ? '0' : `${figure(queuedMessages)} (${bytesText(queuedBytes)})`,
			figure(lost),
			// A crashed sender cannot report how many messages it had queued.
			events && missed === 0 ? 'maybe' : figure(missed),
		],
		note,
	};
}

function eventsText({ count, at }: Events, now: number): string {
	return `This node emitted “missed” ${count === 1 ? '' : `${figure(count)} times, last `}${agoText(now - at)}.`;
}
