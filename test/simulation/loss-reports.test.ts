// Reports of packet loss are sent only while there is loss or a mark, and only to members that announce the feature.

import { expect, it } from 'vitest';
import { Cluster } from '../../src/sim/index.ts';
import { createCodec } from '../../src/wire/index.ts';
import { RecordedPacket } from '../support/recorded-packet.ts';

/** A machine with this listener announces the latest version. */
const NO_CHANNELS = {
	batch: () => undefined,
	detour: () => undefined,
	hello: () => undefined,
	sizes: { queuedMessages: 0, queuedBytes: 0, links: 0 },
};

it('an idle cluster sends no report, and an older member never receives one', () => {
	const cluster = new Cluster({ seed: 1 });
	const codec = createCodec({ packetBytes: 1_400 });
	const receivers = new Set<string | undefined>();
	cluster.observe({
		started: ({ name, machine }) => name !== 'older' && machine.attachChannels(NO_CHANNELS),
		packet(_, to, bytes) {
			const packet = new RecordedPacket();
			codec.readPacket(bytes, packet);
			if (packet.messages.some(({ type }) => type === 'lossReport')) receivers.add(cluster.hostAt(to)?.name);
		},
	});
	const receiversWithin = (ms: number): unknown[] => {
		receivers.clear();
		cluster.run(ms);
		return [...receivers].sort();
	};
	const hosts = ['a', 'b', 'c', 'older', 'x'].map((name) => cluster.add(name));
	for (const host of hosts) cluster.discover(host, hosts);
	expect(receiversWithin(10_000)).toEqual([]);

	const repair = cluster.network.impose({
		applies: (from, to) => from.name === 'x' || to.name === 'x',
		packetLoss: 0.4,
		streams: true,
	});
	expect(receiversWithin(15_000)).toEqual(['a', 'b', 'c', 'x']);
	expect(hosts.map(({ machine }) => machine.member('x')?.degraded)).toEqual([true, true, true, undefined, true]);

	repair();
	cluster.run(31_000);
	expect(receiversWithin(10_000)).toEqual([]);
});
