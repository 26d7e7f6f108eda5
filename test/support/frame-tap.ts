// A real transport on loopback that records how the frames of its links are protected.

import { createNodeTransport, type Transport } from '../../src/net/index.ts';
import { BATCH_HEADER_BYTES, readUint32 } from '../../src/wire/index.ts';

export type Protection = (typeof PROTECTIONS)[number];
const PROTECTIONS = ['none', 'cluster key', 'link key'] as const;

export interface FrameTap extends Transport {
	/** Of the frames that were sent since it was last cleared. */
	readonly protections: Set<Protection>;
}

export function frameTap(port = 0): FrameTap {
	const real = createNodeTransport({ host: '127.0.0.1', port, streams: true });
	const protections = new Set<Protection>();
	return {
		protections,
		faults: real.faults,
		open: (deliver) => real.open(deliver),
		close: () => real.close(),
		retain: (stream) => real.retain?.(stream),
		perform(output) {
			// Each frame is one write. No other write begins with its own length.
			const bytes = output.type === 'write' ? output.bytes : undefined;
			if (bytes && bytes.length > BATCH_HEADER_BYTES && readUint32(bytes, 0) === bytes.length)
				protections.add(PROTECTIONS[bytes[4]!]!);
			real.perform(output);
		},
	};
}
