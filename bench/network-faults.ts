// Measures real processes in network namespaces under a rejecting firewall, a mass crash and a lossy link. Needs root.
//   npm run bench -- network-faults [--runs N] [--seconds N] [--json]

import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { createMesh } from '../src/mesh/index.ts';
import { losePackets, rejectTraffic } from '../test/netns/support/host-faults.ts';
import { type Host, Network } from '../test/netns/support/namespaces.ts';
import { Running } from '../test/support/running.ts';
import { until } from '../test/support/until.ts';
import { machineMs, role, roleEnvironment, sendToParent } from './support/fork.ts';
import { Report, timing } from './support/report.ts';

interface NodeRole {
	readonly name: string;
	readonly seeds: readonly string[];
}

type ChildMessage =
	| { readonly type: 'state'; readonly name: string; readonly to: string; readonly at: number }
	| { readonly type: 'requests'; readonly sent: number; readonly failed: number };

const REQUEST_EVERY_MS = 80;
/** Long enough for the watches to open, and for each member to probe all others. */
const SETTLE_MS = 3_000;

/** Runs a node with default options. A number from the parent makes it send routed requests for that many seconds. */
async function runNode({ name, seeds }: NodeRole): Promise<void> {
	const mesh = await createMesh({ name, seeds });
	mesh.handle('get', () => 'ok');
	mesh.on('event', (event) => {
		if (event.type !== 'state') return;
		sendToParent({ type: 'state', name: event.member.name, to: event.to, at: machineMs() } satisfies ChildMessage);
	});
	process.once('message', async (seconds: number) => {
		const requests: Promise<unknown>[] = [];
		let failed = 0;
		for (const end = machineMs() + 1_000 * seconds; machineMs() < end; await setTimeout(REQUEST_EVERY_MS)) {
			const [target] = mesh.route(`${name} ${requests.length}`);
			requests.push(mesh.request(target, 'get', '', { timeoutMs: 1_000 }).catch(() => failed++));
		}
		await Promise.all(requests);
		sendToParent({ type: 'requests', sent: requests.length, failed } satisfies ChildMessage);
	});
}

class NodeProcess {
	readonly name: string;
	readonly host: Host;
	readonly process: Running;
	readonly alive = new Set<string>();
	readonly deaths: { readonly name: string; readonly at: number }[] = [];
	requests: { readonly sent: number; readonly failed: number } | undefined;

	constructor(host: Host, seed: Host) {
		this.name = host.port;
		this.host = host;
		const env = roleEnvironment({ name: this.name, seeds: host === seed ? [] : [seed.address] } satisfies NodeRole);
		const program = [process.execPath, process.argv[1]!];
		this.process = new Running('ip', ['netns', 'exec', host.namespace, ...program], { env, ipc: true });
		this.process.child.on('message', (message: ChildMessage) => this.#take(message));
	}

	#take(message: ChildMessage): void {
		if (message.type === 'requests') this.requests = message;
		else if (message.to === 'alive') this.alive.add(message.name);
		else this.alive.delete(message.name);
		if (message.type === 'state' && message.to === 'dead') this.deaths.push(message);
	}
}

async function settle(nodes: readonly NodeProcess[]): Promise<void> {
	const knowsAll = (node: NodeProcess): boolean => nodes.every((other) => other === node || node.alive.has(other.name));
	await until('all views are complete', () => nodes.every(knowsAll), 120_000);
	await setTimeout(SETTLE_MS);
}

async function withCluster<T>(hosts: number, use: (nodes: NodeProcess[], network: Network) => Promise<T>): Promise<T> {
	const network = await Network.create({ hosts });
	try {
		const nodes = network.hosts.map((host) => new NodeProcess(host, network.hosts[0]!));
		await settle(nodes);
		return await use(nodes, network);
	} finally {
		network.close();
	}
}

/** Returns the real length of each rejection, and the number of deaths in all views. */
async function rejections(nodes: readonly NodeProcess[], runs: number): Promise<{ ms: number[]; deaths: number }> {
	const ms: number[] = [];
	for (let run = 0; run < runs; run++) {
		const repair = await rejectTraffic(nodes[run % nodes.length]!.host);
		const startedAt = machineMs();
		await setTimeout(1_000);
		await repair();
		ms.push(machineMs() - startedAt);
		await settle(nodes);
	}
	return { ms, deaths: nodes.flatMap(({ deaths }) => deaths).length };
}

/** Returns for each run the milliseconds until three killed members are dead in every view. */
async function massCrashes(nodes: NodeProcess[], runs: number): Promise<number[]> {
	const ms: number[] = [];
	for (let run = 0; run < runs; run++) {
		const [seed] = nodes as [NodeProcess];
		const victims = [0, 1, 2].map((i) => nodes[1 + ((3 * run + i) % (nodes.length - 1))]!);
		const survivors = nodes.filter((node) => !victims.includes(node));
		const killedAt = machineMs();
		await Promise.all(victims.map((victim) => victim.process.end()));
		const diedAt = (): (number | undefined)[] =>
			survivors.flatMap(({ deaths }) =>
				victims.map(({ name }) => deaths.find((death) => death.name === name && death.at > killedAt)?.at),
			);
		await until('the victims are dead everywhere', () => !diedAt().includes(undefined), 60_000);
		ms.push(Math.max(...(diedAt() as number[])) - killedAt);
		for (const victim of victims) nodes[nodes.indexOf(victim)] = new NodeProcess(victim.host, seed.host);
		await settle(nodes);
	}
	return ms;
}

/** The healthy members send requests from the moment at which one member begins to lose half of its packets. */
async function lossyMember(
	nodes: readonly NodeProcess[],
	network: Network,
	seconds: number,
): Promise<[number, number]> {
	const [lossy, ...others] = nodes as [NodeProcess, ...NodeProcess[]];
	await losePackets(network, lossy.host, 50);
	for (const node of others) node.process.child.send(seconds);
	await until('all requests have ended', () => others.every(({ requests }) => requests), 1_000 * seconds + 60_000);
	const total = (key: 'sent' | 'failed'): number => others.reduce((sum, { requests }) => sum + requests![key], 0);
	return [total('failed'), total('sent')];
}

async function runBench(): Promise<void> {
	const { values } = parseArgs({
		options: {
			runs: { type: 'string', default: '7' },
			seconds: { type: 'string', default: '120' },
			json: { type: 'boolean', default: false },
		},
	});
	const [runs, seconds] = [Number(values.runs), Number(values.seconds)];
	const report = new Report('Processes with default options, each in a network namespace.', values.json);

	report.progress('a rejecting firewall');
	const { ms, deaths } = await withCluster(5, (nodes) => rejections(nodes, runs));
	report.add(timing('length of a rejection', ms));
	report.note('deaths when a firewall rejects one of 5 for 1 s', deaths);

	report.progress('mass crashes');
	const deadMs = await withCluster(9, (nodes) => massCrashes(nodes, runs));
	report.add(timing('3 of 9 dead in every view', deadMs));

	report.progress('a lossy member');
	const [failed, sent] = await withCluster(5, (nodes, network) => lossyMember(nodes, network, seconds));
	report.note('routed requests that fail with 50 % loss at one of 5', `${failed} of ${sent}`);
	report.print();
}

const given = role<NodeRole>();
await (given === undefined ? runBench() : runNode(given));
