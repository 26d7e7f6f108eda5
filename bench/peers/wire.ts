// Wraps the real transport to count packets and optionally drop them.

import type { Transport } from '../../src/net/index.ts';

/** Shared by all nodes. Dropped packets count as sent. */
export class Wire {
	packets = 0;
	bytes = 0;
	/** Fraction of packets to drop, 0 to 1. */
	loss = 0;
	/** The name of a node that neither sends nor receives anything. Its sockets stay open. */
	stopped: string | undefined;

	over(transport: Transport, name: string): Transport {
		return {
			faults: transport.faults,
			open: (deliver) =>
				transport.open((input) => {
					if (name !== this.stopped) deliver(input);
				}),
			close: () => transport.close(),
			perform: (output) => {
				if (name === this.stopped) return;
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
