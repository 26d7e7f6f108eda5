// Records simulated hosts into journal files, and replays journals to their end.

import { JournalPlayer } from '../../agent/playback/journal-player.ts';
import { type FileJournal, readJournal } from '../../src/journal/index.ts';
import type { Cluster } from '../../src/sim/index.ts';
import type { MeshEvent, Output } from '../../src/swim/index.ts';

/** Connects a journal to the host of that name, which must not have started yet. */
export function recordHost(cluster: Cluster, name: string, journal: FileJournal): void {
	const outputs: Output[] = [];
	cluster.observe({
		started(host) {
			const { wallMs } = cluster;
			if (host.name === name)
				journal.start(host.machine, { now: () => host.clock(cluster.now), wallMs: (at) => wallMs + at });
		},
		event(host, event) {
			if (host.name === name) outputs.push({ type: 'event', event });
		},
		stepped(host, _input, at) {
			if (host.name === name) journal.step(host.clock(at), outputs.splice(0));
		},
	});
}

/** Creates a player for a format 3 journal. */
export function playerOf(file: Uint8Array): JournalPlayer {
	return new JournalPlayer({ unit: 'record', read: () => readJournal(file) });
}

export function replayAll(file: Uint8Array): { player: JournalPlayer; events: MeshEvent[] } {
	const player = playerOf(file);
	const events: MeshEvent[] = [];
	for (let step = player.step(); step; step = player.step()) events.push(...step);
	return { player, events };
}
