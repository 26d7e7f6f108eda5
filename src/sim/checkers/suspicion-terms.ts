// Checks that a suspicion lasts its full timeout, which only distinct confirmations or refused connections shorten.

import { isLive, type MeshEvent } from '../../swim/index.ts';
import type { SimHost } from '../host.ts';
import { type CheckerKind, line } from './checker.ts';

type Death = Extract<MeshEvent, { type: 'state' }>;

interface Open {
	readonly since: number;
	/** Number of alive and suspect members when the suspicion began. */
	readonly live: number;
}

export const suspicionTerms: CheckerKind = {
	name: 'suspicion-terms',
	invariant: 3,
	holds:
		'a suspicion lasts its timeout, which only distinct confirmations shorten, or at least an ack timeout after refused connections',
	create({ cluster, promises }, report) {
		const { suspicionTimeoutMs, suspicionMaxTimeoutMult, ackTimeoutMs } = promises.config;
		const minMs = suspicionTimeoutMs === 'auto' ? 0 : suspicionTimeoutMs;
		const open = new Map<SimHost, Map<string, Open>>();
		const liveOf = new Map<SimHost, number>();

		function termMs(live: number, accusers: number): number {
			// Restates the rule independently: clusters of four or more need two confirmations, smaller ones none.
			const needed = live < 4 ? 0 : 2;
			if (accusers - 1 >= needed) return minMs;
			const part = Math.log(accusers) / Math.log(needed + 1);
			return minMs * (suspicionMaxTimeoutMult - part * (suspicionMaxTimeoutMult - 1)) - 1;
		}

		function judge(host: SimHost, event: Death): void {
			if (event.why.code !== 'not-refuted') return;
			const { name } = event.member;
			const { confirmedBy, refusedBy } = event.why;
			const began = open.get(host)?.get(name);
			const accusers = new Set(confirmedBy).size;
			const waitedMs = event.at - (began?.since ?? event.at);
			const alive = host.machine.members().filter(({ state }) => state === 'alive');
			const isUnanimous =
				alive.length === 2 && liveOf.get(host)! < 6 && alive.every((member) => confirmedBy.includes(member.name));
			const termOf = (live: number): number =>
				refusedBy ? ackTimeoutMs : isUnanimous ? minMs : termMs(live, accusers);
			const neededMs = began ? termOf(began.live) : 0;
			if (accusers === confirmedBy.length && began && waitedMs >= neededMs - 1) return;
			report(
				[host.name, name],
				`${host.name} declared ${name} dead after ${Math.round(waitedMs)} ms, but the timeout of a suspicion by ${confirmedBy.join(', ')} is ${Math.round(neededMs)} ms`,
				[
					line(cluster.now - waitedMs, host.name, `suspected ${name} with ${began?.live ?? 'no'} live members`),
					line(cluster.now, host.name, `declared ${name} dead`),
				],
			);
		}

		return {
			event(host, event) {
				if (event.type !== 'state') return;
				const { name } = event.member;
				liveOf.set(
					host,
					(liveOf.get(host) ?? 0) + Number(isLive({ state: event.to })) - Number(isLive({ state: event.from })),
				);
				if (event.to === 'dead') judge(host, event);
				if (event.to !== 'suspect') {
					open.get(host)?.delete(name);
					return;
				}
				const mine = open.get(host) ?? new Map<string, Open>();
				open.set(host, mine);
				mine.set(name, { since: event.at, live: liveOf.get(host)! });
			},
			stopped(host) {
				open.delete(host);
				liveOf.delete(host);
			},
		};
	},
};
