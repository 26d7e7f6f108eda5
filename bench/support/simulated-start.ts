// Starts all nodes of a simulated cluster at the same instant. Their work takes no simulated time.

import { Cluster } from '../../src/sim/index.ts';
import { type Row, round } from './report.ts';

export interface StartPlan {
	readonly members: number;
	/** The first members are the seeds. */
	readonly seeds: number;
	readonly options: { readonly streams: boolean; readonly protocolPeriodMs: number; readonly ackTimeoutMs: number };
	readonly limitMs: number;
}

export function startSimulated({ members, seeds, options, limitMs }: StartPlan): Row {
	const cluster = new Cluster({ seed: 1, host: options });
	const isLive = (state: string): boolean => state === 'alive' || state === 'suspect';
	let [missing, deaths] = [members * (members - 1), 0];
	cluster.observe({
		event(host, event) {
			if (event.type !== 'state' || event.member.name === host.name) return;
			missing += Number(isLive(event.from)) - Number(isLive(event.to));
			if (event.to === 'dead') deaths++;
		},
	});
	const hosts = Array.from({ length: members }, (_, i) => cluster.add(`n${i}`));
	for (const host of hosts) cluster.discover(host, hosts.slice(0, seeds));
	const ms = cluster.runUntil(() => missing === 0, limitMs);
	return {
		'complete, s': ms === undefined ? 'no' : round(ms / 1_000),
		'false deaths': deaths,
		'packets per node': round(cluster.packets / members),
	};
}
