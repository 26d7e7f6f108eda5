// Wraps the real transport to count packets and optionally drop them.

import type { Transport } from '../../src/net/index.ts';

/** Shared by all nodes. Dropped packets count as sent. */
export class Wire {
	packets = 0;
	bytes = 0;
	/** Fraction of packets to drop, 0 to 1. */
	loss = 0;

	over(transport: Transport): Transport {
		return {
			faults: transport.faults,
			open: (deliver) => transport.open(deliver),
			close: () => transport.close(),
			perform: (output) => {
				if (output.type !== 'packet' || this.#passes(output.bytes)) transport.perform(output);
			},
		};
	}

	#passes({ length }: Uint8Array): boolean {
		this.packets++;
		this.bytes += length;
		return this.loss === 0 || Math.random() >= this.loss;
	}
}
