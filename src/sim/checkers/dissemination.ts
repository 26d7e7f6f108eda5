// Checks that a tag change reaches all members within a few gossip rounds.

import type { SimHost } from '../host.ts';
import type { SimTime } from '../time-queue.ts';
import { type CheckerKind, line } from './checker.ts';

interface TagChange {
	readonly host: SimHost;
	readonly incarnation: number;
	readonly at: SimTime;
	readonly waiting: Set<SimHost>;
}

export const dissemination: CheckerKind = {
	name: 'dissemination',
	invariant: 6,
	create({ cluster, lives, promises }, report) {
		const open = new Set<TagChange>();
		return {
			event(host, event) {
				if (event.type !== 'update') return;
				const { name, incarnation } = event.member;
				for (const change of open) {
					if (change.host.name === name && incarnation >= change.incarnation) change.waiting.delete(host);
				}
				if (!promises.isMild || name !== host.name || promises.troubled.has(name)) return;
				// Only hosts that already see each other alive count; for the others, the update is part of joining.
				const others = [...cluster.hosts.values()].filter(
					(other) =>
						other !== host &&
						!promises.troubled.has(other.name) &&
						other.machine.member(name)?.state === 'alive' &&
						host.machine.member(other.name)?.state === 'alive',
				);
				open.add({ host, incarnation, at: cluster.now, waiting: new Set(others) });
			},
			sample() {
				for (const change of open) {
					const { host, at, incarnation, waiting } = change;
					if (cluster.now - at <= promises.disseminationMs(cluster.hosts.size)) continue;
					open.delete(change);
					const late = [...waiting].filter(
						(other) =>
							other.up &&
							host.up &&
							// A stalled process can neither send nor receive.
							other.busyUntil <= at &&
							host.busyUntil <= at &&
							lives.life(other).leavingAt === undefined &&
							(other.machine.member(host.name)?.incarnation ?? 0) < incarnation,
					);
					if (late.length === 0 || lives.life(host).leavingAt !== undefined) continue;
					const names = late.map(({ name }) => name);
					report([host.name, ...names], `the new tags of ${host.name} have not reached ${names.join(', ')}`, [
						line(at, host.name, `has new tags at incarnation ${incarnation}`),
						line(
							cluster.now,
							names[0]!,
							`lists ${host.name} at incarnation ${late[0]!.machine.member(host.name)?.incarnation ?? 'none'}`,
						),
					]);
				}
			},
		};
	},
};
