// The longbow-mesh nodes of one process of a large cluster. Each node has its own address and sockets.

import { createMesh, type Mesh } from '../../src/mesh/index.ts';
import type { Census, Commands } from '../../test/support/peers/protocol.ts';

export class GrowingNodes {
	readonly #nodes: Mesh[] = [];
	#deaths = 0;
	#seedDeaths = 0;

	async grow({ hosts, seeds, streams, periodMs }: Commands['grow']['request']): Promise<object> {
		const start = (host: string): Promise<Mesh> =>
			createMesh({
				name: host,
				bindHost: host,
				port: 7946,
				seeds,
				streams,
				protocolPeriodMs: periodMs,
				ackTimeoutMs: periodMs / 2,
				// Each node would warn about the overload.
				onWarning: () => undefined,
				events: {
					notifyLeave: ({ name }) => {
						this.#deaths++;
						if (seeds.includes(name)) this.#seedDeaths++;
					},
				},
			});
		this.#nodes.push(...(await Promise.all(hosts.map(start))));
		return {};
	}

	census(): Census {
		return {
			sizes: this.#nodes.map(({ ring }) => ring.size),
			suspicions: this.#nodes.reduce((sum, { status }) => sum + status.counters.probeAnswers.none, 0),
			deaths: this.#deaths,
			seedDeaths: this.#seedDeaths,
		};
	}
}
