// The ordinary events in the life of a large cluster, and a function that runs them on whole simulated nodes.

import { type NodeOptions, runCluster } from '../../../src/testing/index.ts';
import type { SimCluster } from '../../../src/testing/sim-cluster.ts';
import { Deployment, type Plan } from './deployment.ts';

/** Longer than a confirmed suspicion, so that a flood which follows the agreement still shows as a death. */
const AFTERMATH_MS = 7_000;
const [OLD_KEY, NEW_KEY] = [new Uint8Array(32).fill(1), new Uint8Array(32).fill(2)];

interface WeekEvent {
	/** Options that all nodes need for it. */
	readonly options?: Partial<NodeOptions>;
	/** The part before the clock starts. */
	prepare?(deployment: Deployment): Promise<void>;
	act(deployment: Deployment): unknown;
}

/** A third of the members, with a third of the busy ones. */
const zoneOf = ({ names }: Deployment): string[] => names.filter((_, i) => i % 3 === 2);

export const EVENTS: Readonly<Record<string, WeekEvent>> = {
	rest: { act: () => undefined },
	join: { act: (deployment) => deployment.start() },
	crash: { act: (deployment) => deployment.fail('kill', deployment.subject) },
	'lost host': { act: (deployment) => deployment.fail('vanish', deployment.subject) },
	'graceful stop': { act: (deployment) => deployment.stop(deployment.subject) },
	'long pause': {
		async prepare(deployment) {
			const { cluster, subject } = deployment;
			deployment.isCutOff = (_, member) => member === subject;
			cluster.pause(subject);
			await cluster.sleep(10_000);
		},
		act: ({ cluster, subject }) => cluster.resume(subject),
	},
	'restarted seed': {
		async prepare(deployment) {
			deployment.fail('kill', 'pod-0');
			await deployment.cluster.sleep(2_000);
		},
		act: (deployment) => deployment.start('pod-0'),
	},
	rollout: {
		// Each wave starts a quarter more, under new names and addresses. An old node stops when its replacement is ready.
		async act(deployment) {
			const old = deployment.names.reverse();
			const surge = Math.ceil(old.length / 4);
			const replace = (name: string): Promise<void> => deployment.start().then(() => deployment.stop(name));
			while (old.length > 0) await deployment.staggered(old.splice(0, surge), 5_000, replace);
		},
	},
	halving: {
		act(deployment) {
			const { names } = deployment;
			return deployment.staggered(names.slice(names.length / 2), 2_000, (name) => deployment.stop(name));
		},
	},
	'lost zone': {
		act(deployment) {
			for (const name of zoneOf(deployment)) deployment.fail('vanish', name);
		},
	},
	'healed partition': {
		async prepare(deployment) {
			const zone = new Set(zoneOf(deployment));
			const others = deployment.names.filter((name) => !zone.has(name));
			deployment.isCutOff = (viewer, member) => zone.has(viewer) !== zone.has(member);
			deployment.cluster.partition([...zone], others);
			await deployment.cluster.sleep(30_000);
		},
		act: ({ cluster }) => cluster.heal(),
	},
	'restart of all': {
		options: { stateDir: '/state' },
		// Without seeds, so only the state directories lead to the others.
		act(deployment) {
			const { names } = deployment;
			for (const name of names) deployment.fail('kill', name);
			return deployment.staggered(names, 10_000, (name) => deployment.start(name, { seeds: [] }));
		},
	},
	'key rotation': {
		options: { keys: [OLD_KEY] },
		async act(deployment) {
			const { cluster, names } = deployment;
			await deployment.staggered(names, 1_000, async (name) => cluster.node(name).keyring!.add(NEW_KEY));
			await deployment.staggered(names, 1_000, async (name) => cluster.node(name).keyring!.use(NEW_KEY));
			await deployment.staggered(names, 1_000, async (name) => cluster.node(name).keyring!.remove(OLD_KEY));
		},
	},
};

export const VARIANTS: Readonly<Record<string, Omit<Plan, 'size'>>> = {
	UDP: { streams: false, isBusy: false },
	'UDP, busy': { streams: false, isBusy: true },
	TCP: { streams: true, isBusy: false },
	'TCP, busy': { streams: true, isBusy: true },
};

export interface Outcome {
	/** From the start of `act` until all views and rings agree. */
	readonly settleMs: number;
	readonly peakPackets: number;
	readonly falselyDead: readonly string[];
}

/** Runs the events one after the other on a new cluster. Rejects if its views and rings do not agree after one. */
export function runEvents(names: readonly string[], plan: Plan, seed = 1): Promise<Outcome[]> {
	const events = names.map((name) => EVENTS[name]!);
	const options = Object.assign({}, ...events.map((event) => event.options));
	return runCluster({ seed }, async (cluster) => {
		const deployment = new Deployment(cluster as SimCluster, plan, options);
		await deployment.fill();
		const outcomes: Outcome[] = [];
		for (const event of events) outcomes.push(await measure(deployment, event));
		return outcomes;
	});
}

async function measure(deployment: Deployment, event: WeekEvent): Promise<Outcome> {
	const { cluster, falselyDead } = deployment;
	deployment.peakPackets = 0;
	await event.prepare?.(deployment);
	deployment.isCutOff = () => false;
	const startedAt = cluster.now;
	await event.act(deployment);
	await deployment.settle();
	const settleMs = cluster.now - startedAt;
	await cluster.sleep(AFTERMATH_MS);
	await deployment.settle();
	const outcome = { settleMs, peakPackets: deployment.peakPackets, falselyDead: [...falselyDead] };
	falselyDead.clear();
	return outcome;
}
