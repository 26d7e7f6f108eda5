// Real nodes on simulated hosts with several network interfaces. The hosts of `runCluster` have only one.

import type { NetworkInterfaceInfo } from 'node:os';
import { type Random, seededRandom } from '../../src/base/index.ts';
import { DEFAULT_PORT, type Mesh, type MeshOptions, startNode } from '../../src/mesh/index.ts';
import type { HostRoutes, NodeTransportOptions, Transport } from '../../src/net/index.ts';
import type { NetworkOutput, StreamId } from '../../src/swim/index.ts';
import { Scheduler } from '../../src/testing/scheduler.ts';
import { SimProcess, type SimProcessParts } from '../../src/testing/sim-process.ts';
import { Sockets } from '../../src/testing/sockets.ts';

const ROUTE_LOOKUP_MS = 0.5;

export interface HostInterface {
	/** An IPv4 address in a /24 network. No router connects the networks. */
	readonly address: string;
	readonly carries: 'all' | 'tcp' | 'nothing';
}

export function networkOf(host: string): string {
	return host.replace(/\d+$/, '0/24');
}

class MultihomedProcess extends SimProcess {
	override readonly routes: HostRoutes = {
		sourceOf: async (host) => {
			await this.sleep(ROUTE_LOOKUP_MS);
			return (this.#interfaceTo(host) ?? this.#interfaces[0])?.address;
		},
		interfaces: () => Object.fromEntries(this.#interfaces.map((each, index) => [`eth${index}`, [infoOf(each)]])),
	};
	readonly #interfaces: readonly HostInterface[];
	readonly #sockets: Sockets;

	constructor(parts: SimProcessParts, interfaces: readonly HostInterface[]) {
		super(parts);
		this.#interfaces = interfaces;
		this.#sockets = parts.sockets;
	}

	/** A wildcard socket, made of one simulated socket for each interface that carries traffic. */
	override transport(options: NodeTransportOptions): Transport {
		const transports = new Map<HostInterface, Transport>();
		const streams = new Map<StreamId, HostInterface | undefined>();
		const interfaceOf = (output: NetworkOutput): HostInterface | undefined => {
			if (output.type === 'packet') return this.#interfaceTo(output.to.host);
			if (output.type === 'open') streams.set(output.stream, this.#interfaceTo(output.to.host));
			return streams.get(output.stream);
		};
		return {
			faults: {},
			open: async (deliver) => {
				for (const each of this.#interfaces.filter(({ carries }) => carries !== 'nothing')) {
					const address = { host: each.address, port: DEFAULT_PORT };
					const transport = this.#sockets.transport({ name: this.name, address, loop: this.loop }, options);
					transports.set(each, transport);
					await transport.open((input) => {
						if (input.type === 'accept') streams.set(input.stream, each);
						deliver(input);
					});
				}
				return { host: options.host, port: DEFAULT_PORT };
			},
			perform: (output) => {
				const via = interfaceOf(output);
				if (!via || (output.type === 'packet' && via.carries === 'tcp')) return;
				transports.get(via)?.perform(output);
			},
			retain: () => undefined,
			close: async () => {
				for (const transport of transports.values()) await transport.close();
			},
		};
	}

	#interfaceTo(host: string): HostInterface | undefined {
		return this.#interfaces.find(({ address }) => networkOf(address) === networkOf(host));
	}
}

function infoOf({ address }: HostInterface): NetworkInterfaceInfo {
	return { address, family: 'IPv4', internal: false, netmask: '255.255.255.0', mac: '', cidr: `${address}/24` };
}

export class MultihomedCluster {
	readonly nodes: Mesh[] = [];
	/** The addresses of each DNS name. */
	readonly names: Map<string, readonly string[]> = new Map();
	/** The name of a member for each time that a node has declared it dead. */
	readonly deaths: string[] = [];
	/** The warnings of all nodes, as `name code: message`. */
	readonly warnings: string[] = [];
	/** Counts the changes of state and address in all views. */
	changes = 0;
	readonly #scheduler = new Scheduler();
	readonly #processes: SimProcess[] = [];
	readonly #seed: number;
	readonly #common: MeshOptions;
	readonly #random: Random;
	readonly #sockets: Sockets;

	/** `common`: the options of all nodes. */
	constructor(seed: number, common: MeshOptions = {}) {
		this.#common = common;
		this.#seed = seed;
		this.#random = seededRandom(seed);
		this.#sockets = new Sockets(this.#scheduler.time, this.#random);
	}

	/** Advances simulated time until the test ends. */
	async run(test: () => Promise<void>): Promise<void> {
		try {
			await this.#scheduler.run(test);
		} finally {
			for (const process of this.#processes) process.release();
		}
	}

	sleep(ms: number): Promise<void> {
		return new Promise((resolve) => this.#scheduler.time.after(ms, resolve));
	}

	/** Starts a node on a new host. The first interface has the default route; one that leaves the list is down. */
	async start(interfaces: readonly HostInterface[], options: MeshOptions = {}): Promise<Mesh> {
		const name = `n${this.nodes.length + 1}`;
		const parts: SimProcessParts = {
			name,
			address: { host: interfaces[0]!.address, port: DEFAULT_PORT },
			clockOffsetMs: 0,
			clockRate: 1,
			time: this.#scheduler.time,
			sockets: this.#sockets,
			random: seededRandom(this.#random.uint32()),
			orderSeed: this.#seed,
			disk: new Map(),
			lookup: (host) => this.names.get(host) ?? [],
			warn: (message, { code }) => this.warnings.push(`${name} ${code}: ${message}`),
			forbidsDetourTo: () => false,
		};
		const process = new MultihomedProcess(parts, interfaces);
		this.#processes.push(process);
		const node = await startNode({ name, ...this.#common, ...options }, process);
		node.on('event', (event) => {
			if (event.type === 'state' || event.type === 'update') this.changes++;
			if (event.type === 'state' && event.to === 'dead') this.deaths.push(event.member.name);
		});
		this.nodes.push(node);
		return node;
	}
}
