// Checks that events form a gapless, ordered log, and that replaying it yields the host's view.

import type { SimHost } from '../host.ts';
import { type CheckerKind, line } from './checker.ts';

interface Log {
	seq: number;
	at: number;
	/** Each member's state according to the events. */
	readonly states: Map<string, string>;
}

export const events: CheckerKind = {
	name: 'events',
	invariant: 11,
	create({ cluster }, report) {
		const logs = new Map<SimHost, Log>();

		function compare(host: SimHost): void {
			const states = logs.get(host)?.states;
			if (!states) return;
			const members = host.machine.members();
			const wrong = members.find(({ name, state }) => states.get(name) !== state);
			if (!wrong && members.length === states.size) return;
			const difference = wrong
				? `${wrong.name} is ${wrong.state} in the view, but ${states.get(wrong.name) ?? 'absent'} in the events`
				: 'the events contain additional members';
			report([host.name], `the events of ${host.name} do not add up to its view: ${difference}`);
		}

		return {
			event(host, event) {
				const log = logs.get(host) ?? { seq: 0, at: event.at, states: new Map<string, string>() };
				logs.set(host, log);
				const wrong = (who: string[], text: string): void =>
					report(who, text, [line(cluster.now, host.name, JSON.stringify(event))]);
				if (event.seq !== log.seq + 1)
					wrong([host.name], `${host.name} emitted event ${event.seq} after event ${log.seq}`);
				if (event.at < log.at)
					wrong([host.name], `${host.name} emitted an event with an earlier time than the previous one`);
				log.seq = event.seq;
				log.at = event.at;
				if (event.type !== 'state') return;
				const { name } = event.member;
				const before = log.states.get(name) ?? 'none';
				if (event.from !== before || event.from === event.to) {
					wrong(
						[host.name, name],
						`${host.name} reported that ${name} changed from ${event.from} to ${event.to}, but its previous state was ${before}`,
					);
				}
				if (event.to === 'none') log.states.delete(name);
				else log.states.set(name, event.to);
			},
			sample() {
				for (const host of cluster.hosts.values()) compare(host);
			},
			finished() {
				for (const host of cluster.hosts.values()) compare(host);
			},
			stopped(host) {
				logs.delete(host);
			},
		};
	},
};
