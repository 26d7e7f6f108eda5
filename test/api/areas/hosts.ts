// Hosts whose workers share a range of ports, and the check that each worker has found the cluster when it is ready.

import type { Discovery, DiscoveryHealth } from '../../../src/discovery/index.ts';
import type { Mesh } from '../../../src/mesh/index.ts';
import type { NodeOptions } from '../../../src/testing/index.ts';
import type { NodeWorld } from '../world.ts';

export interface Host {
	readonly name: string;
	readonly ip: string;
}

/** What a worker must know when it is ready. */
type Expected = readonly Mesh[] | 'another host';

const PORT = 7946;

export class Hosts {
	readonly all: Host[] = [];
	/** The number of workers on each host. */
	readonly size: number;
	readonly #world: NodeWorld;
	readonly #options: Omit<NodeOptions, 'name'>;
	readonly #source: 'names' | 'addresses' | 'provider';
	/** Addresses of hosts that are gone. Discovery lists them first. */
	readonly #stale: readonly string[];

	constructor(world: NodeWorld) {
		this.#world = world;
		this.size = world.pick([2, 2, 3, 4]);
		this.#source = world.pick(['names', 'addresses', 'provider', 'provider']);
		this.#stale = Array.from({ length: world.pick([0, 0, 0, 0, 0, 3, 12, 40]) }, (_, i) => `10.0.9.${i + 1}`);
		const { keys, stateDir } = world.options;
		// With long tags, the state of a few members needs several packets.
		const tags = { padding: 'x'.repeat(world.pick([1, 400])) };
		this.#options = { keys, stateDir, tags, portCount: this.size + 1, streams: world.chance(0.8) };
	}

	add(): Host {
		const host = { name: `web${this.all.length}`, ip: `10.1.0.${this.all.length + 1}` };
		this.all.push(host);
		return host;
	}

	workersOf({ ip }: Host): Mesh[] {
		return this.#world.cluster.nodes.filter(({ address }) => address.host === ip);
	}

	/** Starts all workers at about the same time, as a process manager does. */
	boot(host: Host, expected: Expected, options: Partial<NodeOptions> = {}): Promise<Mesh[]> {
		return this.#forEachWorker(() => this.startWorker(host, expected, options));
	}

	/** Like `boot`, but does not wait until the workers are ready. */
	launch(host: Host, options: Partial<NodeOptions>): Promise<Mesh[]> {
		return this.#forEachWorker(() => this.#start(host, options));
	}

	get hasTcp(): boolean {
		return this.#options.streams === true;
	}

	#forEachWorker(startOne: () => Promise<Mesh>): Promise<Mesh[]> {
		const spreadMs = this.#world.pick([1, 50, 400]);
		const start = async (): Promise<Mesh> => {
			await this.#world.cluster.sleep(this.#world.below(spreadMs));
			return startOne();
		};
		return Promise.all(Array.from({ length: this.size }, start));
	}

	/** Resolves when it is ready. */
	async startWorker(host: Host, expected: Expected, options: Partial<NodeOptions> = {}): Promise<Mesh> {
		const world = this.#world;
		const mesh = await this.#start(host, options);
		await mesh.ready();
		const unknown = unknownTo(mesh, expected);
		world.check('not-ready-alone', unknown.length === 0, `${mesh.name} is ready without ${unknown}`);
		return mesh;
	}

	#start(host: Host, options: Partial<NodeOptions>): Promise<Mesh> {
		return this.#world.cluster.start({ ...this.#options, ...host, ...this.#peers(), ...options });
	}

	#peers(): Pick<NodeOptions, 'seeds' | 'discovery'> {
		const hosts = [...this.#stale, ...this.all.map(({ name, ip }) => (this.#source === 'names' ? name : ip))];
		return this.#source === 'provider' ? { discovery: [this.#provider(hosts)] } : { seeds: hosts };
	}

	/** Answers once, within the 10 s for which the workers of a host wait for discovery. */
	#provider(hosts: readonly string[]): Discovery {
		const { cluster } = this.#world;
		const afterMs = this.#world.pick([0, 150, 2_500, 8_000]);
		let health: DiscoveryHealth = {
			provider: 'slow',
			addresses: [],
			answeredAtMs: undefined,
			errors: 0,
			problem: undefined,
		};
		return {
			name: 'slow',
			get health() {
				return health;
			},
			async *watch() {
				await cluster.sleep(afterMs);
				health = { ...health, addresses: hosts.map((host) => ({ host, port: PORT })), answeredAtMs: 1 };
				yield health.addresses;
			},
		};
	}
}

function unknownTo(mesh: Mesh, expected: Expected): string[] {
	if (expected !== 'another host') return expected.map(({ name }) => name).filter((name) => !mesh.ring.has(name));
	return mesh.members.some(({ address }) => address.host !== mesh.address.host) ? [] : [expected];
}
