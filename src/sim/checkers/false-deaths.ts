// Counts false deaths, and checks that under mild faults they only occur where an impaired host is involved.

import { isMarkChange } from '../../swim/index.ts';
import type { SimTime } from '../time-queue.ts';
import { type CheckerKind, line } from './checker.ts';

export const falseDeaths: CheckerKind = {
	name: 'false-deaths',
	invariant: 3,
	create({ cluster, lives, promises, counts }, report) {
		const counted = new Set<string>();
		const suspectedAt = new Map<string, SimTime>();
		return {
			event(host, event) {
				if (event.type !== 'state' || isMarkChange(event)) return;
				const { name, incarnation } = event.member;
				if (event.to === 'suspect' && event.why.code === 'probe-failed' && lives.running(name)) {
					counts.falseSuspicions++;
					suspectedAt.set(name, cluster.now);
				}
				if (event.to !== 'dead' || !lives.isAboutRunning(name, incarnation)) return;
				const life = `${name} ${incarnation}`;
				if (!counted.has(life)) counts.falseDeaths++;
				counted.add(life);
				// An impaired host's suspicion may expire just as it recovers, so exempt the deaths that it declares.
				const by = event.why.code === 'heard' ? event.why.by : undefined;
				if (!promises.isMild || [name, host.name, by].some((who) => who !== undefined && promises.troubled.has(who)))
					return;
				const since = suspectedAt.get(name);
				report([host.name, name], `${host.name} declared the running member ${name} dead under mild faults`, [
					...(since === undefined ? [] : [line(since, name, 'was last suspected by a failed probe')]),
					line(cluster.now, host.name, `dead at incarnation ${incarnation}: ${JSON.stringify(event.why)}`),
				]);
			},
		};
	},
};
