// Checks that a stalled process does not suspect members because of acks that it missed during the stall.

import type { Instant } from '../../swim/index.ts';
import type { SimHost } from '../host.ts';
import { type CheckerKind, line } from './checker.ts';

/** A process's local health changes and last stall, on its own clock. */
interface HostRecord {
	readonly health: { readonly at: Instant; readonly to: number }[];
	/** When it last detected a stall. */
	stalledAt: Instant;
}

export const stalls: CheckerKind = {
	name: 'stalls',
	invariant: 3,
	holds: 'no suspicion results from a probe that overlapped a stall or ended more than a period late',
	create({ history, promises }, report) {
		const { protocolPeriodMs } = promises.config;
		// Exempt slow processes: their timers are late too, but they keep reading their input.
		const slow = new Set(history.flatMap((fault) => (fault.type === 'slow' ? [fault.host] : [])));
		const records = new Map<SimHost, HostRecord>();

		function healthAt({ health }: HostRecord, at: Instant): number {
			return health.findLast((change) => change.at <= at)?.to ?? 0;
		}

		return {
			event(host, event) {
				const past = records.get(host) ?? { health: [], stalledAt: 0 };
				records.set(host, past);
				if (event.type === 'stall') past.stalledAt = event.at;
				if (event.type === 'health') past.health.push({ at: event.at, to: event.to });
				if (event.type !== 'state' || event.to !== 'suspect' || event.why.code !== 'probe-failed') return;
				const { sentAt } = event.why;
				const lateMs = event.at - sentAt - (healthAt(past, sentAt) + 1) * protocolPeriodMs;
				if (slow.has(host.name) || (lateMs <= protocolPeriodMs + 1 && past.stalledAt <= sentAt)) return;
				const { name } = event.member;
				report([host.name, name], `${host.name} suspects ${name} after a probe that overlapped its own stall`, [
					line(host.timeOf(sentAt), host.name, `pinged ${name}`),
					line(host.timeOf(event.at), host.name, `the probe failed, ${Math.round(lateMs)} ms late`),
				]);
			},
			stopped(host) {
				records.delete(host);
			},
		};
	},
};
