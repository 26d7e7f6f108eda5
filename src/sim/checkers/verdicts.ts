// Checks that a host never declares a member dead after receiving its refutation.

import { sameAddress } from '../../base/index.ts';
import type { SimHost } from '../host.ts';
import type { SimTime } from '../time-queue.ts';
import { type CheckerKind, line } from './checker.ts';
import { PacketWatch } from './packet-watch.ts';

interface Case {
	readonly suspectedAt: SimTime;
	readonly incarnation: number;
	receivedAt: SimTime;
	/** The highest incarnation received in an alive message since the suspicion began. */
	received: number;
}

export const verdicts: CheckerKind = {
	name: 'verdicts',
	invariant: 3,
	create({ cluster }, report) {
		const watch = new PacketWatch();
		const cases = new Map<SimHost, Map<string, Case>>();
		return {
			event(host, event) {
				if (event.type !== 'state') return;
				const { name, incarnation } = event.member;
				const open = cases.get(host) ?? new Map<string, Case>();
				const known = open.get(name);
				if (event.to === 'suspect') {
					open.set(name, { suspectedAt: cluster.now, incarnation, receivedAt: 0, received: 0 });
					cases.set(host, open);
					return;
				}
				open.delete(name);
				if (open.size === 0) cases.delete(host);
				if (event.to !== 'dead' || !known || known.received <= incarnation) return;
				report([host.name, name], `${host.name} declared ${name} dead after receiving its refutation`, [
					line(known.suspectedAt, host.name, `suspected ${name} at incarnation ${known.incarnation}`),
					line(known.receivedAt, host.name, `received alive ${name} at incarnation ${known.received}`),
					line(cluster.now, host.name, `declared ${name} dead at incarnation ${incarnation}: ${event.why.code}`),
				]);
			},
			stepped(host, input, at) {
				const open = cases.get(host);
				if (!open || input.type !== 'packet') return;
				for (const { name, incarnation, address } of watch.read(input.bytes).alives) {
					const suspicion = open.get(name);
					if (!suspicion || incarnation <= suspicion.received) continue;
					// An alive message with another address may be a name conflict, which has its own rules.
					const held = host.machine.member(name)?.address;
					if (!held || !sameAddress(held, address)) continue;
					suspicion.received = incarnation;
					suspicion.receivedAt = at;
				}
			},
			stopped(host) {
				cases.delete(host);
			},
		};
	},
};
