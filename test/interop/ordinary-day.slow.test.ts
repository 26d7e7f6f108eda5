// An ordinary day of releases that share a namespace and a Prometheus is quiet, and a fault on that day is not.

import { beforeAll, describe, expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { checkPeers } from '../../src/serve/doctor/checks/peers.ts';
import { checkTiming } from '../../src/serve/doctor/checks/timing.ts';
import { Doctor } from '../../src/serve/doctor/doctor.ts';
import type { Pinger } from '../../src/serve/doctor/pinger.ts';
import { asOption } from '../../src/status/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { kubeToolsPresent } from '../support/kube-tools.ts';
import { hasTools } from '../support/tools.ts';
import { only, render } from './support/helm.ts';
import { type Installation, SimulatedPods } from './support/simulated-pods.ts';

const WHAT = 'the alerts on an ordinary day';
const present = hasTools(WHAT, 'promtool') && kubeToolsPresent(WHAT);

let blue: Installation;
let green: Installation;
/** Has the names and labels of `blue`, in another Kubernetes cluster. */
let west: Installation;

type Events = (pods: SimulatedPods, simulation: TestCluster) => unknown;

async function install(name: string, values: object = {}): Promise<Installation> {
	const objects = await render({ name, namespace: 'shop', values: { fullnameOverride: name, ...values } });
	return { cluster: 'east', statefulSet: only(objects, 'StatefulSet') };
}

/** `peers` pings the former addresses of members, at which no pod runs again. */
const NO_ANSWERS: Pick<Pinger, 'ping'> = { ping: async () => undefined };

/** Runs the checks that read the node's own records. The others need real sockets or real time. */
async function complaintsOfDoctor(mesh: Mesh): Promise<string[]> {
	const doctor = new Doctor({
		mesh,
		formatSetting: asOption,
		noNetwork: undefined,
		checks: {
			timing: (context) => checkTiming({ ...context, paths: async () => [] }),
			peers: (context) => checkPeers({ ...context, pinger: async () => NO_ANSWERS as Pinger }),
		},
	});
	const { checks } = await doctor.examine({ only: ['discovery', 'label', 'timing', 'peers', 'jobs', 'messages'] });
	return checks.filter(({ result }) => result === 'warn' || result === 'fail').map(({ text }) => text);
}

function expectOneCluster(pods: SimulatedPods, ...releases: Installation[]): void {
	const rings = releases.flatMap((release) => pods.of(release)).map(({ mesh }) => mesh!.status.ring);
	for (const { size, fingerprint } of rings) expect([size, fingerprint]).toEqual([rings.length, rings[0]!.fingerprint]);
}

async function expectHealthyAfter(seconds: number, pods: SimulatedPods): Promise<void> {
	await pods.scrapes.run(seconds);
	for (const release of [blue, green, west]) {
		expectOneCluster(pods, release);
		for (const { name, mesh } of pods.of(release)) expect(await complaintsOfDoctor(mesh!), name).toEqual([]);
	}
}

/** Every alert that has fired on a day with these events after its first scale-up. */
async function alertsOfDay(events: Events, by: string): Promise<string[]> {
	const { scrapes } = await runCluster({ timeoutMs: 3_600_000 }, async (simulation) => {
		const pods = new SimulatedPods(simulation);
		await pods.scale(blue, 3);
		await pods.scale(green, 1);
		await pods.scale(west, 3);
		await expectHealthyAfter(60, pods);
		await pods.scale(blue, 6);
		await expectHealthyAfter(30, pods);
		await events(pods, simulation);
		return pods;
	});
	return scrapes.alerts('count_over_time(ALERTS{alertstate="firing"}[1h])', by);
}

/** Enough keys that old and new pods each own some. */
function newJobs(mesh: Mesh): void {
	for (const key of 'abcdefgh') mesh.own(key, () => undefined);
	mesh.schedule('report', 20_000, () => undefined);
}

const split: Events = (pods, simulation) => {
	const ips = pods.of(blue).map(({ ip }) => ip);
	simulation.partition(ips.slice(0, 3), ips.slice(3));
};
const useWrongKey: Events = (pods) => pods.replace(pods.of(blue)[0]!, { keys: [new Uint8Array(16).fill(1)] });
const crashAll: Events = (pods) => {
	for (const pod of pods.of(blue)) pods.crash(pod);
};

describe.runIf(present)('an ordinary day', () => {
	beforeAll(async () => {
		[blue, green] = await Promise.all([install('blue'), install('green')]);
		west = { ...blue, cluster: 'west' };
	});

	it('fires no alert but a warning about a pending pod, and passes the doctor', async () => {
		const alerts = await alertsOfDay(async (pods) => {
			const pending = pods.create(green);
			await pods.scrapes.run(120);
			await pods.start(pending);
			await expectHealthyAfter(30, pods);
			await pods.scale(blue, 24);
			await expectHealthyAfter(30, pods);
			for (const release of [blue, green]) await pods.rollOut(release);
			await expectHealthyAfter(60, pods);
			await pods.scale(blue, 1);
			await expectHealthyAfter(240, pods);
		}, 'alertname, pod, severity');
		expect(alerts).toEqual(['LongbowIsolated green-0 warning']);
	});

	it('fires no alert while one release adds jobs and the next removes them', async () => {
		const alerts = await alertsOfDay(async (pods) => {
			for (const jobs of [newJobs, undefined]) {
				pods.jobs = jobs;
				await pods.replace(pods.of(blue)[0]!);
				await pods.scrapes.run(150); // a canary
				await pods.rollOut(blue);
				await expectHealthyAfter(30, pods);
			}
		}, 'alertname, job');
		expect(alerts).toEqual([]);
	});

	it.each([
		['a split', 'LongbowViewsDiffer east blue critical', split],
		['a wrong key', 'LongbowIsolated east blue critical', useWrongKey],
		['all agents down', 'LongbowAgentGone east blue warning', crashAll],
	])('with %s fires %s, and nothing for the other releases', async (_, expected, fault) => {
		const alerts = await alertsOfDay(async (pods, simulation) => {
			await fault(pods, simulation);
			await pods.scrapes.run(210);
		}, 'alertname, cluster, job, severity');
		expect(alerts).toContain(expected);
		expect(alerts.filter((alert) => !alert.includes('east blue'))).toEqual([]);
	});

	it.each([1, 3])('keeps %i default pods in one cluster with a release that has their label', async (replicas) => {
		const guest = await install('guest', { gossip: { label: 'shop/blue' } });
		await runCluster({}, async (simulation) => {
			const pods = new SimulatedPods(simulation);
			await pods.scale(blue, replicas);
			await pods.scale(guest, 3);
			await pods.scrapes.run(30);
			for (const pod of [...pods.of(blue), ...pods.of(guest)]) {
				await pods.replace(pod);
				const mesh = pods.of(pod.release).at(-1)!.mesh!;
				await mesh.ready();
				expect(mesh.status.ring.size).toBe(replicas + 3);
				await pods.scrapes.run(2);
				expectOneCluster(pods, blue, guest);
			}
		});
	});
});
