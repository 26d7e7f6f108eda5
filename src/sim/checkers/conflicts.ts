// Checks that a name conflict is reported only if more than one process has used the name.

import { type CheckerKind, line } from './checker.ts';

export const conflicts: CheckerKind = {
	name: 'conflicts',
	invariant: 13,
	create({ cluster, lives }, report) {
		return {
			event(host, event) {
				if (event.type !== 'conflict' || lives.of(event.name).length !== 1) return;
				report(
					[host.name, event.name],
					`${host.name} reported a name conflict for ${event.name}, although only one process has used that name`,
					[line(cluster.now, host.name, JSON.stringify(event))],
				);
			},
		};
	},
};
