// Runs the pods of rendered releases as simulated nodes, with the discovery and the scrapes that Kubernetes gives them.

import type { Address } from '../../../src/base/index.ts';
import type { Discovery } from '../../../src/discovery/index.ts';
import { Latest } from '../../../src/discovery/latest.ts';
import type { Mesh } from '../../../src/mesh/index.ts';
import type { NodeOptions, TestCluster } from '../../../src/testing/index.ts';
import type { KubeObject } from './helm.ts';
import { environmentOf } from './image-pod.ts';
import { labelSelector } from './kube-selectors.ts';
import { Scrapes } from './scrapes.ts';

const LOAD_REPORT_MS = 5_000;

/** A release in one Kubernetes cluster. All are in the same namespace. */
export interface Installation {
	readonly cluster: string;
	readonly statefulSet: KubeObject;
}

export interface SimulatedPod {
	readonly release: Installation;
	readonly name: string;
	/** Identifies the process in the simulation. */
	readonly ip: string;
	readonly peers: Latest<readonly Address[]>;
	/** Absent while the pod is pending. */
	mesh?: Mesh;
}

export class SimulatedPods {
	readonly scrapes: Scrapes;
	/** Registers the jobs of the pods that start from now on. */
	jobs: ((mesh: Mesh) => void) | undefined;
	readonly #simulation: TestCluster;
	readonly #pods = new Set<SimulatedPod>();
	#created = 0;

	constructor(simulation: TestCluster) {
		this.#simulation = simulation;
		this.scrapes = new Scrapes(simulation, [{ name: 'chart', kind: 'pods', interval: 30 }]);
	}

	of(release: Installation): SimulatedPod[] {
		return [...this.#pods].filter((pod) => pod.release === release);
	}

	/** Adds a pending pod. It has a new address, so that it is already discovered and scraped. */
	create(
		release: Installation,
		name = `${release.statefulSet.metadata.name}-${this.of(release).length}`,
	): SimulatedPod {
		const pod: SimulatedPod = { release, name, ip: `10.1.0.${++this.#created}`, peers: new Latest() };
		const { namespace, name: job } = release.statefulSet.metadata;
		this.scrapes.fail(pod.ip, { cluster: release.cluster, namespace, job, pod: name });
		this.#pods.add(pod);
		this.#announce();
		return pod;
	}

	/** Starts a member that keeps reporting its load in a tag. */
	async start(pod: SimulatedPod, changes: Partial<NodeOptions> = {}): Promise<void> {
		const { name, ip } = pod;
		const label = variablesOf(pod).LONGBOW_GOSSIP_LABEL;
		const options = { name, alias: ip, ip, label, keys: [new Uint8Array(16)], discovery: [this.#discoveryOf(pod)] };
		pod.mesh = await this.#simulation.start({ ...options, ...changes }, async (mesh, { sleep }) => {
			this.jobs?.(mesh);
			for (let load = 0; this.#pods.has(pod); load++) {
				await mesh.setTags({ load: String(load) });
				await sleep(LOAD_REPORT_MS);
			}
		});
		this.scrapes.add(pod.mesh, ip);
	}

	/** Adds or deletes all pods at once, as `podManagementPolicy: Parallel` does. */
	async scale(release: Installation, replicas: number): Promise<void> {
		const pods = this.of(release);
		const added = Array.from({ length: Math.max(0, replicas - pods.length) }, () => this.create(release));
		await Promise.all(added.map((pod) => this.start(pod)));
		await this.#delete(pods.slice(replicas));
	}

	async replace(pod: SimulatedPod, changes?: Partial<NodeOptions>): Promise<void> {
		await this.#delete([pod]);
		const next = this.create(pod.release, pod.name);
		await this.scrapes.run(2);
		await this.start(next, changes);
	}

	async rollOut(release: Installation): Promise<void> {
		for (const pod of this.of(release)) {
			await this.replace(pod);
			await this.scrapes.run(release.statefulSet.spec.minReadySeconds);
		}
	}

	/** Ends the process, and keeps the pod. */
	crash({ ip }: SimulatedPod): void {
		this.#simulation.kill(ip);
		this.scrapes.fail(ip);
	}

	async #delete(pods: readonly SimulatedPod[]): Promise<void> {
		for (const pod of pods) this.#pods.delete(pod);
		this.#announce();
		await Promise.all([this.scrapes.run(1), ...pods.map(({ mesh }) => mesh?.leave())]);
		for (const { ip } of pods) this.scrapes.remove(ip);
	}

	#announce(): void {
		for (const pod of this.#pods) pod.peers.set(this.#selectedBy(pod));
	}

	#selectedBy(pod: SimulatedPod): Address[] {
		const variables = variablesOf(pod);
		const selects = labelSelector(variables.LONGBOW_GOSSIP_LABEL_SELECTOR!);
		return [...this.#pods]
			.filter(({ release }) => release.cluster === pod.release.cluster && selects(release.statefulSet.spec.template))
			.map(({ ip }) => ({ host: ip, port: Number(variables.LONGBOW_GOSSIP_PORT) }));
	}

	#discoveryOf(pod: SimulatedPod): Discovery {
		const health = {
			provider: 'k8s',
			addresses: [] as readonly Address[],
			answeredAtMs: 1,
			errors: 0,
			problem: undefined,
		};
		return {
			name: 'k8s',
			health,
			async *watch(signal) {
				for await (const addresses of pod.peers.values(signal)) {
					health.addresses = addresses;
					yield addresses;
				}
			},
		};
	}
}

function variablesOf({ release, name, ip }: SimulatedPod): Record<string, string> {
	return environmentOf(release.statefulSet.spec.template.spec.containers[0], name, { address: ip });
}
