// Simulates a cluster through a scenario and exposes one node's view, for dashboard tests and screenshots.

import { Cluster, type LinkWeather, type SimHost } from '../../../src/sim/index.ts';
import { NodeStatus, type StatusSource, whyDocument } from '../../../src/status/index.ts';

export type Story = 'healthy' | 'suspect' | 'split' | 'mass-loss';

export interface SimMesh {
	/** The view of the displayed node: by default longbow-07, or the first node of a small cluster. */
	readonly source: StatusSource;
	/** Advances simulated time. */
	run(ms: number): void;
}

/** Up to this size all nodes are observed, so that the one whose probe failed can be displayed. */
const FEW = 24;

function accuses(source: StatusSource): boolean {
	const suspect = source.members.find(({ state }) => state === 'suspect');
	const why = suspect && whyDocument(source, suspect.name);
	return why?.timeline.some(({ kind, by }) => kind === 'suspect' && by === source.self.name) ?? false;
}

/** A data centre network: 0.5 ms round trips plus jitter. */
const LINK: LinkWeather = {
	loss: 0.002,
	burstStart: 0,
	burstLoss: 0,
	burstPackets: 10,
	delayMs: 0.25,
	jitterMs: 0.35,
	reorder: 0,
	reorderMs: 5,
	duplication: 0,
	mtuBytes: 65_507,
};
const ZONES = ['eu-1a', 'eu-1b', 'eu-1c'];
/** Larger clusters are simulated for less time: one minute of 600 nodes is 360,000 packets. */
const HISTORY_MS: readonly (readonly [members: number, ms: number])[] = [
	[24, 720_000],
	[300, 60_000],
	[600, 40_000],
	[3_000, 12_000],
];

export function simulateMesh(members: number, story: Story): SimMesh {
	const sim = new Cluster({ seed: 7, weather: LINK });
	const digits = String(members - 1).length;
	const names = Array.from({ length: members }, (_, at) => `longbow-${String(at).padStart(Math.max(2, digits), '0')}`);
	const zoneOf = (name: string): string => ZONES[Number(name.split('-')[1]) % ZONES.length]!;
	const watched = names[members > 7 ? 7 : 0]!;
	const statuses = observe(sim, ({ name }) => members <= FEW || name === watched);
	start(sim, names, zoneOf);
	const history = HISTORY_MS.find(([most]) => members <= most)?.[1] ?? 20_000;
	play(story, sim, names, zoneOf, history);
	const accuser = [...statuses].find(([, { source }]) => accuses(source));
	const { source } =
		(members <= FEW && story === 'suspect' ? accuser?.[1] : undefined) ?? statuses.get(sim.hosts.get(watched)!)!;
	return { source, run: (ms) => sim.run(ms) };
}

/** The name of a pod, and tags as Kubernetes users set them. */
export const POD = 'payments-gateway-production-7d9f8b6c5d-x2k9q';
export const POD_TAGS = {
	zone: 'europe-west4-a',
	role: 'payments-gateway',
	'app.kubernetes.io/version': '2027.01.04-rc3+build.8812',
	team: 'core-infrastructure',
	canary: 'true',
};

export interface NumberedMesh extends SimMesh {
	/** Stops the machine of a member, and runs until node-1 has declared it dead. */
	crash(name: string): void;
	/** Starts a member, and runs until node-1 sees it alive. */
	add(name: string): void;
}

/** The view of node-1 in a cluster of node-1 to node-12 and `POD`. Time passes only in the methods. */
export function numberedMesh(): NumberedMesh {
	const sim = new Cluster({ seed: 7, weather: { ...LINK, loss: 0 } });
	const statuses = observe(sim, ({ name }) => name === 'node-1');
	const first = sim.add('node-1');
	const { source } = statuses.get(first)!;
	const runUntil = (name: string, state: string): void => {
		for (let waits = 0; source.member(name)?.state !== state; waits++) {
			if (waits === 600) throw new Error(`${name} was not ${state} within a minute`);
			sim.run(100);
		}
	};
	const add = (name: string): void => {
		sim.discover(sim.add(name, { tags: name === POD ? POD_TAGS : { role: 'api' } }), [first]);
		runUntil(name, 'alive');
	};
	for (let number = 2; number <= 12; number++) add(`node-${number}`);
	add(POD);
	sim.run(10_000);
	const crash = (name: string): void => {
		sim.kill(sim.hosts.get(name)!, 'machine');
		runUntil(name, 'dead');
	};
	return { source, run: (ms) => sim.run(ms), crash, add };
}

/** Keeps the status of each wanted host that starts from now on. */
function observe(sim: Cluster, wanted: (host: SimHost) => boolean): ReadonlyMap<SimHost, NodeStatus> {
	const statuses = new Map<SimHost, NodeStatus>();
	sim.observe({
		started(host) {
			if (!wanted(host)) return;
			const wallMs = (instant: number): number => sim.wallMs - sim.now + host.startedAt + instant;
			statuses.set(host, new NodeStatus({ machine: host.machine, now: () => host.clock(sim.now), wallMs }));
		},
		event: (host, event) => statuses.get(host)?.note(event),
	});
	return statuses;
}

function start(sim: Cluster, names: readonly string[], zoneOf: (name: string) => string): void {
	const first = add(sim, names[0]!, zoneOf);
	for (const [at, name] of names.slice(1).entries()) {
		// Start large clusters in batches of 200.
		if (at % 200 === 199) sim.run(500);
		sim.discover(add(sim, name, zoneOf), [first]);
	}
	const all = (): boolean => [...sim.hosts.values()].every(({ machine }) => machine.members().length === names.length);
	for (let waits = 0; !all(); waits++) {
		if (waits === 60) throw new Error('the simulated mesh did not converge in a minute');
		sim.run(1_000);
	}
	sim.run(2_000);
}

function add(sim: Cluster, name: string, zoneOf: (name: string) => string): SimHost {
	const number = Number(name.split('-')[1]);
	const meta = `10.42.${number >> 8}.${number & 255}:3001`;
	return sim.add(name, { tags: { role: 'store', meta, zone: zoneOf(name) } });
}

function play(
	story: Story,
	sim: Cluster,
	names: readonly string[],
	zoneOf: (name: string) => string,
	history: number,
): void {
	const host = (at: number): SimHost => sim.hosts.get(names[at]!)!;
	if (names.length > 20 && story !== 'healthy') {
		// Typical activity: a rolling restart of three members, then a stall that causes a refuted suspicion.
		const step = history / 12;
		sim.run(step);
		for (const at of [6, 5, 4]) {
			sim.ask(host(at), { type: 'leave' });
			sim.run(Math.min(3_000, step));
			sim.kill(host(at));
			sim.run(Math.min(12_000, step));
			sim.discover(add(sim, names[at]!, zoneOf), [host(0)]);
			sim.run(step);
		}
		sim.stall(host(20), 1_900);
		sim.run(step);
	}
	if (story === 'healthy') sim.run(history);
	else if (story === 'split') splitZone(sim, zoneOf, history);
	else if (story === 'mass-loss') loseMost(sim, names);
	else crash(sim, names, history);
}

function splitZone(sim: Cluster, zoneOf: (name: string) => string, history: number): void {
	sim.run(history / 4);
	const cut = (name: string): boolean => zoneOf(name) === ZONES[2];
	sim.network.impose({ applies: (from, to) => cut(from.name) !== cut(to.name), packetLoss: 1, streams: false });
	sim.run(45_000);
}

/** Ends 3 s after all hosts have failed but the displayed one and two others. */
function loseMost(sim: Cluster, names: readonly string[]): void {
	sim.run(20_000);
	for (const name of names.toSpliced(5, 3)) sim.kill(sim.hosts.get(name)!, 'machine');
	sim.run(3_000);
}

/** Ends with one member dead for 41 s and another suspect for 2 s. */
function crash(sim: Cluster, names: readonly string[], history: number): void {
	sim.run(history / 4);
	const [dead, suspect] = names.length > 20 ? [9, 17] : [undefined, 2];
	if (dead !== undefined) {
		sim.kill(sim.hosts.get(names[dead]!)!);
		sim.run(Math.min(46_000, Math.max(12_000, history / 4)));
	}
	const watched = sim.hosts.get(names[names.length > 7 ? 7 : 0]!)!;
	const name = names[suspect]!;
	sim.kill(sim.hosts.get(name)!, 'machine'); // after a mere process crash, the suspicion would be too brief
	for (let waits = 0; watched.machine.member(name)?.state !== 'suspect'; waits++) {
		if (waits === 300) throw new Error(`${name} was not suspected in half a minute`);
		sim.run(100);
	}
	sim.run(1_900);
}
