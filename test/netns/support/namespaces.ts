// Network namespaces of a test: hosts on one bridge, none of which outlives the process of the test.

import { execFile, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { until } from '../../support/until.ts';

export interface Host {
	/** Name of its namespace. */
	readonly namespace: string;
	/** Name of its veth interface on the bridge. */
	readonly port: string;
	/** IP address of its `eth0`. */
	readonly address: string;
}

export interface NetworkOptions {
	readonly hosts: number;
	/** Address family. Default IPv4. */
	readonly family?: 'IPv4' | 'IPv6';
}

// Names include the process ID, which separates parallel runs and identifies leftovers of killed ones.
const PREFIX = 'longbow-';
const LEFTOVER = /^longbow-(\d+)-/;
const open = new Set<Network>();
let networks = 0;
process.on('exit', closeAll);
// Without a handler, these signals end the process without an `exit` event.
process.once('SIGTERM', () => process.exit(1)).once('SIGINT', () => process.exit(1));

/** Hosts connected by a bridge in its own namespace, so that the machine's network is untouched. */
export class Network {
	/** The namespace of the bridge. Processes in it reach every host, regardless of partitions. */
	readonly hub: string;
	/** IP address of the bridge, which every host reaches. */
	readonly hubAddress: string;
	readonly hosts: readonly Host[];
	readonly #added: string[] = [];

	private constructor(hub: string, hubAddress: string, hosts: readonly Host[]) {
		this.hub = hub;
		this.hubAddress = hubAddress;
		this.hosts = hosts;
		open.add(this);
	}

	static async create({ hosts: count, family = 'IPv4' }: NetworkOptions): Promise<Network> {
		removeLeftovers();
		const prefix = `${PREFIX}${process.pid}-${++networks}`;
		const hosts = Array.from({ length: count }, (_, i) => ({
			namespace: `${prefix}-h${i + 1}`,
			port: `v${i + 1}`,
			address: addressOf(i + 1, family),
		}));
		const network = new Network(`${prefix}-hub`, addressOf(HUB_NUMBER, family), hosts);
		try {
			await network.#build(family);
		} catch (error) {
			network.close();
			throw error;
		}
		return network;
	}

	/** Sets the host's link up or down. */
	async setLink({ port }: Host, state: 'up' | 'down'): Promise<void> {
		await run('ip', ['-n', this.hub, 'link', 'set', port, state]);
	}

	/** Creates a namespace without links, which is removed with this network. Its name must begin with that of a host. */
	async addNamespace(name: string): Promise<string> {
		this.#added.push(name);
		await run('ip', ['netns', 'add', name]);
		return name;
	}

	/** Ends every process in the namespaces and removes them. Synchronous: it must work while this process exits. */
	close(): void {
		open.delete(this);
		for (const namespace of [...this.#added, ...this.hosts.map((host) => host.namespace), this.hub]) remove(namespace);
	}

	async #build(family: 'IPv4' | 'IPv6'): Promise<void> {
		const { hub, hosts } = this;
		const namespaces = [hub, ...hosts.map(({ namespace }) => namespace)];
		await batch(
			[],
			[
				...namespaces.map((namespace) => `netns add ${namespace}`),
				...hosts.map(
					({ namespace, port }) => `link add ${port} netns ${hub} type veth peer name eth0 netns ${namespace}`,
				),
			],
		);
		await batch(
			['-n', hub],
			[
				'link add br0 type bridge',
				`address add ${withPrefix(this.hubAddress, family)} dev br0`,
				'link set br0 up',
				...hosts.map(({ port }) => `link set ${port} master br0 up`),
			],
		);
		for (const { namespace, address } of hosts) {
			const setup = [`address add ${withPrefix(address, family)} dev eth0`, 'link set eth0 up', 'link set lo up'];
			await batch(['-n', namespace], setup);
		}
		await Promise.all(hosts.map((host) => isUp(host)));
	}
}

/** Runs a program to its end. @throws {Error} with what it wrote to stderr. */
export function run(program: string, args: readonly string[], input?: string): Promise<string> {
	return new Promise((resolve, reject) => {
		const child = execFile(program, args, (error, stdout) => (error ? reject(error) : resolve(stdout)));
		if (input === undefined) return;
		// Ignore EPIPE: if the program exits early, its stderr is the more useful error.
		child.stdin?.once('error', (error: NodeJS.ErrnoException) => {
			if (error.code !== 'EPIPE') reject(error);
		});
		child.stdin?.end(input);
	});
}

const HUB_NUMBER = 254;

function addressOf(number: number, family: 'IPv4' | 'IPv6'): string {
	return family === 'IPv4' ? `10.77.0.${number}` : `fd00::${number.toString(16)}`;
}

// Duplicate address detection would keep a new address unusable for a second.
function withPrefix(address: string, family: 'IPv4' | 'IPv6'): string {
	return family === 'IPv4' ? `${address}/24` : `${address}/64 nodad`;
}

async function batch(args: readonly string[], lines: readonly string[]): Promise<void> {
	await run('ip', [...args, '-batch', '-'], `${lines.join('\n')}\n`);
}

// The kernel reports the carrier with a delay, and until then the interface is not a candidate for the advertised
// address.
export async function isUp({ namespace }: Pick<Host, 'namespace'>, device = 'eth0'): Promise<void> {
	await until(`the link of ${namespace} is up`, async () => {
		const [link]: { operstate: string }[] = JSON.parse(
			await run('ip', ['-n', namespace, '-j', 'link', 'show', device]),
		);
		return link?.operstate === 'UP';
	});
}

// Removing a namespace does not end the processes in it.
function remove(namespace: string): void {
	const { stdout } = spawnSync('ip', ['netns', 'pids', namespace], { encoding: 'utf8' });
	for (const pid of (stdout ?? '').split('\n').filter(Boolean)) kill(Number(pid));
	spawnSync('ip', ['netns', 'delete', namespace]);
}

function kill(pid: number): void {
	try {
		process.kill(pid, 'SIGKILL');
	} catch (error) {
		if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
	}
}

function closeAll(): void {
	for (const network of open) network.close();
}

/** Removes the namespaces of runs that were killed before they could clean up. */
function removeLeftovers(): void {
	const { stdout } = spawnSync('ip', ['netns', 'list'], { encoding: 'utf8' });
	for (const line of (stdout ?? '').split('\n')) {
		const namespace = line.split(' ')[0] ?? '';
		const pid = LEFTOVER.exec(namespace)?.[1];
		if (pid !== undefined && !existsSync(`/proc/${pid}`)) remove(namespace);
	}
}
