// Simulates clusters of several sizes: idle traffic, the spread of an update, and the detection of a lost host.

import { parseArgs } from 'node:util';
import { CALM, Cluster, type SimHost } from '../src/sim/index.ts';
import type { MeshEvent } from '../src/swim/index.ts';
import { Report, round, spread } from './support/report.ts';

/** Time for the gossip about the previous change to end. */
const SETTLE_MS = 3_000;
const IDLE_S = 5;
const LIMIT_MS = 60_000;
/** Of IPv4 and UDP. */
const HEADER_BYTES = 28;

type Outcome = Record<'packetsPerS' | 'bytesPerS' | 'updateMs' | 'suspectMs' | 'deadMs', number>;

/** Returns a function that runs until `views` hosts have had a matching event, and returns the time since this call. */
function watch(cluster: Cluster, views: number, matches: (event: MeshEvent) => boolean): () => number {
	const startedAt = cluster.now;
	const seenBy = new Set<SimHost>();
	cluster.observe({ event: (host, event) => matches(event) && seenBy.add(host) });
	return () => {
		if (cluster.runUntil(() => seenBy.size === views, LIMIT_MS) === undefined)
			throw new Error(`only ${seenBy.size} of ${views} views have the change`);
		return cluster.now - startedAt;
	};
}

function idleTraffic(cluster: Cluster): Pick<Outcome, 'packetsPerS' | 'bytesPerS'> {
	let [packets, bytes] = [0, 0];
	cluster.observe({
		packet(_from, _to, { length }) {
			packets++;
			bytes += HEADER_BYTES + length;
		},
	});
	cluster.run(1_000 * IDLE_S);
	const nodeSeconds = cluster.hosts.size * IDLE_S;
	return { packetsPerS: packets / nodeSeconds, bytesPerS: bytes / nodeSeconds };
}

/** `phase`, from 0 to 1, is the instant of the protocol period at which the changes happen. */
function measure(members: number, seed: number, phase: number): Outcome {
	const cluster = new Cluster({ seed, host: { streams: false } });
	const hosts = cluster.addAcquainted(Array.from({ length: members }, (_, i) => `longbow-${i}`));
	const subject = hosts[seed % members]!;
	cluster.run(SETTLE_MS + phase * subject.machine.config.protocolPeriodMs);
	const traffic = idleTraffic(cluster);

	const untilUpdated = watch(cluster, members, ({ type }) => type === 'update');
	cluster.ask(subject, { type: 'set-tags', tags: { role: 'primary' } });
	const updateMs = untilUpdated();
	cluster.run(SETTLE_MS - updateMs);

	const untilState = (state: 'suspect' | 'dead'): (() => number) =>
		watch(cluster, members - 1, (event) => event.type === 'state' && event.to === state);
	const [untilSuspect, untilDead] = [untilState('suspect'), untilState('dead')];
	cluster.kill(subject, 'machine');
	return { ...traffic, updateMs, suspectMs: untilSuspect(), deadMs: untilDead() };
}

const { values } = parseArgs({
	options: {
		members: { type: 'string', default: '10,100,1000' },
		seeds: { type: 'string', default: '21' },
		json: { type: 'boolean', default: false },
	},
});
const seeds = Number(values.seeds);
const report = new Report(
	`UDP only, with synchronised clocks, the default timeouts, a delay of about ${CALM.delayMs} ms and no loss. The traffic is what an idle node sends, with IP and UDP headers. The times are until every view has a new tag, or a lost host as suspect or dead. Medians of ${seeds} seeds.`,
	values.json,
);
for (const members of values.members.split(',').map(Number)) {
	report.progress(`${members} members`);
	const outcomes = Array.from({ length: seeds }, (_, i) => measure(members, i + 1, i / seeds));
	const figure = (field: keyof Outcome, statistic: 'median' | 'max' = 'median'): number =>
		round(spread(outcomes.map((outcome) => outcome[field]))[statistic]);
	report.add({
		members,
		'packets/s': figure('packetsPerS'),
		'bytes/s': figure('bytesPerS'),
		'update ms': figure('updateMs'),
		'update, max ms': figure('updateMs', 'max'),
		'suspect ms': figure('suspectMs'),
		'suspect, max ms': figure('suspectMs', 'max'),
		'dead ms': figure('deadMs'),
	});
}
report.print();
