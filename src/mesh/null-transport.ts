// A transport that sends and receives nothing, for a dry run and for an agent whose gossip is disabled.

import type { Address } from '../base/index.ts';
import type { Transport } from '../net/index.ts';

export function nullTransport(address: Address): Transport {
	return {
		faults: {},
		open: async () => address,
		perform: () => undefined,
		close: async () => undefined,
	};
}
