// The `sim` command: simulates a cluster with network problems and faults.

import type { Command } from './command.ts';

export const sim: Command = {
	name: 'sim',
	group: 'run',
	summary: 'simulate a cluster with network problems and faults',
	examples: [
		['longbow-mesh sim', '64 nodes for 10 simulated minutes'],
		['longbow-mesh sim --nodes 200 --weather storm', 'a very bad network; the printed seed repeats the run'],
		[
			'longbow-mesh sim --loss 0.03 --rtt 2ms --partition 30s@2m --crash n3@1m',
			'your own network conditions and faults',
		],
		['longbow-mesh sim --weather cloud --html report.html', 'write an HTML report'],
		['longbow-mesh sim --scenario run.json', 'run a scenario from a file, such as the edited output of --json'],
		['longbow-mesh sim --crash n3@1m --out run.lbj', 'record a journal, for longbow-mesh replay run.lbj --why n3'],
		['longbow-mesh sim --nodes 24 --for 2m --open', 'show the run in the dashboard, from the view of any node'],
		['longbow-mesh sim --hunt 5m', 'search for a seed that breaks an invariant'],
		[
			'longbow-mesh sim --sweep loss=0..0.3 --html curves.html',
			'compare detection time and load at different loss rates',
		],
	],
	options: [
		{ flags: '--nodes <n>', about: 'number of nodes at the start (default 64)' },
		{
			flags: '--for <duration>',
			about: 'simulated time in which faults happen (default 10m; with --sweep 2m per run)',
		},
		{ flags: '--seed <n>', about: 'random seed; the same seed and flags give exactly the same run (default random)' },
		{
			flags: '--weather <name>',
			about:
				'network conditions: calm, lan, cloud or storm (default lan); drawn: random conditions and number of nodes',
			values: ['calm', 'lan', 'cloud', 'storm', 'drawn'],
		},
		{
			flags: '--scenario <file>',
			about: 'file with network conditions and faults in the format of --json; replaces --weather',
			values: 'file',
		},
		{ flags: '--loss <share>', about: 'share of packets that are lost, 0 to 1' },
		{ flags: '--duplication <share>', about: 'share of packets that are duplicated, 0 to 1' },
		{ flags: '--rtt <duration>', about: 'round-trip time of all links, without jitter' },
		{ flags: '--jitter <duration>', about: 'mean random delay added per packet, with a long tail' },
		{
			flags: '--region-rtt <duration>',
			about: 'spread the nodes over three regions with this round trip between them',
		},
		{ flags: '--pause <duration>', about: 'pause every node for this long, a tenth of the time' },
		{ flags: '--udp-only', about: 'block TCP, so that probes have no fallback' },
		{
			flags: '--partition <for@at>',
			about: 'split the cluster in half, for example 30s@2m: for 30s after 2m; can be repeated',
			repeated: true,
		},
		{
			flags: '--crash <host@at>',
			about: 'crash a node, for example n3@2m: node n3 after 2m; can be repeated',
			repeated: true,
		},
		{ flags: '--period <duration>', about: 'SWIM protocol period (default 200ms)' },
		{ flags: '--ack-timeout <duration>', about: 'time before indirect probes start (default 100ms)' },
		{ flags: '--suspicion-timeout <duration>', about: 'time before a confirmed suspect is declared dead (default 5s)' },
		{
			flags: '--ignore-refusals',
			about: 'refused TCP connections do not make a member dead sooner (gossip.deadOnRefusal: false)',
		},
		{ flags: '--checks <names>', about: 'invariants to check, separated by commas (default all)' },
		{ flags: '--until <duration>', about: 'stop at this simulated time, without the healing phase' },
		{
			flags: '--sweep <flag=a..b:steps>',
			about: 'one run per value in a range, for example loss=0..0.3:7 (default 7 steps)',
		},
		{
			flags: '--hunt <duration>',
			about: 'try random seeds and conditions for this time, 30s per run, until an invariant breaks',
		},
		{ flags: '--html <path>', about: 'write an HTML report', values: 'file' },
		{ flags: '--out <path>', about: 'write the journal of one node, for longbow-mesh replay', values: 'file' },
		{ flags: '--view <host>', about: 'node whose journal --out writes (default n0)' },
		{ flags: '--open', about: 'afterwards show the run in the dashboard, on a free port of localhost, until Ctrl-C' },
	],
	exitOne: 'an invariant broke, or the members did not agree in time; 130 stopped by Ctrl-C, with the results so far',
	async run(invocation) {
		const { runSim } = await import('../sim/run.ts');
		return runSim(invocation);
	},
};
