// Checks that a host that has acknowledged a leave never marks the member dead.

import type { SimHost } from '../host.ts';
import { type CheckerKind, line } from './checker.ts';

export const goodbyes: CheckerKind = {
	name: 'goodbyes',
	invariant: 12,
	create({ cluster }, report) {
		/** For each leaving member, the hosts that it notifies: those it considered alive when it began to leave. */
		const toNotify = new Map<string, readonly SimHost[]>();
		/** For each member that left, its incarnation and the hosts that acknowledged the leave. */
		const told = new Map<string, { readonly incarnation: number; readonly by: ReadonlySet<SimHost> }>();
		return {
			settled(host, _, result) {
				// The result only has a count, so the acknowledging hosts are known only if all responded.
				if (result.type !== 'leave' || result.told < result.of) return;
				const { incarnation } = host.machine.self;
				// Skip hosts that restarted meanwhile: the ack may have come from the new process.
				const by = toNotify.get(host.name)?.filter((other) => cluster.hosts.get(other.name) === other);
				told.set(host.name, { incarnation, by: new Set(by) });
				for (const other of told.get(host.name)!.by) {
					const held = other.machine.member(host.name);
					if (held?.state !== 'dead' || held.incarnation !== incarnation) continue;
					report([other.name, host.name], `${other.name} acknowledged the leave of ${host.name} but lists it as dead`);
				}
			},
			event(host, event) {
				if (event.type === 'leaving') {
					const others = [...cluster.hosts.values()].filter((other) => other !== host);
					toNotify.set(
						host.name,
						others.filter(({ name }) => host.machine.member(name)?.state === 'alive'),
					);
				}
				if (event.type !== 'state' || event.to !== 'dead') return;
				const { name, incarnation } = event.member;
				const leave = told.get(name);
				if (!leave?.by.has(host) || leave.incarnation !== incarnation) return;
				report([host.name, name], `${host.name} declared ${name} dead after it had acknowledged its leave`, [
					line(cluster.now, host.name, `dead at incarnation ${incarnation}: ${JSON.stringify(event.why)}`),
				]);
			},
		};
	},
};
