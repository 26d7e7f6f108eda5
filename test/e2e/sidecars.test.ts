// Three instances of the Python example, each with an agent that checks its health.

import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { RoutesDocument } from '../../src/serve/actions/routes.ts';
import { type AgentProcess, startAgentProcess } from '../support/agent-process.ts';
import { cli } from '../support/cli.ts';
import { freePort } from '../support/ports.ts';
import { runInTest } from '../support/run-in-test.ts';
import type { Running } from '../support/running.ts';
import { hasTools } from '../support/tools.ts';
import { until } from '../support/until.ts';

const SERVICE = join(import.meta.dirname, '../../examples/python/service.py');
const KEYS = Array.from({ length: 20 }, (_, i) => `zoë ${i}`);
const INTERVAL_MS = 300;
const FAILURE_THRESHOLD = 3;

interface Pod {
	readonly agent: AgentProcess;
	readonly address: string;
	/** The member states that the service printed last. */
	members?: Record<string, string>;
}

/** The zone is the first letter of the name. */
async function startPod(name: string, seed?: Pod): Promise<Pod> {
	const address = `127.0.0.1:${await freePort()}`;
	const args = `--gossip-tags role=api,http=${address},zone=${name[0]} --health-check-http http://${address}/healthz`;
	const env = {
		LONGBOW_HEALTH_CHECK_INTERVAL: `${INTERVAL_MS}ms`,
		LONGBOW_HEALTH_CHECK_FAILURE_THRESHOLD: `${FAILURE_THRESHOLD}`,
	};
	const agent = await startAgentProcess(name, { join: seed ? [seed.agent.gossip] : [], args: args.split(' '), env });
	onTestFinished(() => agent.end());
	return { agent, address };
}

function startService(pod: Pod): Running {
	const service = runInTest('python3', ['-I', '-S', SERVICE, pod.address, `http://${pod.agent.metrics}`]);
	service.onLine((line) => {
		pod.members = JSON.parse(line);
	});
	return service;
}

/** The members of each key; undefined while the agent is not ready. */
async function replicas({ agent }: Pod, query: string): Promise<string[][] | undefined> {
	const keys = KEYS.map((key) => `key=${encodeURIComponent(key)}`).join('&');
	const response = await fetch(`http://${agent.metrics}/api/v1/replicas?${keys}&${query}`);
	return ((await response.json()) as Partial<RoutesDocument>).routes?.map(({ members }) => members.map(({ ID }) => ID));
}

function untilOwners(pods: readonly Pod[], names: string, withinMs?: number): Promise<boolean> {
	const agrees = async (pod: Pod): Promise<boolean> => (await replicas(pod, 'count=3'))?.[0]?.sort().join() === names;
	return until(
		`all rings have [${names}]`,
		async () => (await Promise.all(pods.map(agrees))).every(Boolean),
		withinMs,
		50,
	);
}

/** The address of the service that answers each key. */
async function servedBy({ address }: Pod): Promise<string[]> {
	const addresses: string[] = [];
	for (const key of KEYS) {
		const reply = (await (await fetch(`http://${address}/keys/${encodeURIComponent(key)}`)).json()) as { by: string };
		expect(reply).toMatchObject({ key });
		addresses.push(reply.by);
	}
	return addresses;
}

it.runIf(hasTools('the Python example', 'python3'))(
	'a killed service leaves every ring, and returns when it restarts',
	async () => {
		const first = await startPod('a1');
		const [second, third] = await Promise.all([startPod('a2', first), startPod('b1', first)]);
		const pods = [first, second, third];
		await untilOwners(pods, '');
		const services = pods.map(startService);
		await untilOwners(pods, 'a1,a2,b1');
		const placement = (await replicas(first, 'count=2&spread=zone'))!;
		const owners = placement.map(([owner]) => pods.find(({ agent }) => agent.name === owner)?.address);
		expect(new Set(owners).size).toBe(3);
		for (const pod of pods) await expect.poll(() => servedBy(pod), { timeout: 15_000 }).toEqual(owners);
		const command = `ring - --count 2 --tag role=api --spread zone --addr ${first.agent.status}`;
		const { out } = await cli(command.split(' '), { input: KEYS.join('\n') });
		expect(out.trimEnd().split('\n')).toEqual(placement.map((names) => names.join(', ')));

		services[2]!.signal('SIGKILL');
		const [during] = await Promise.all([
			servedBy(first),
			untilOwners(pods, 'a1,a2', FAILURE_THRESHOLD * INTERVAL_MS + 1_000),
		]);
		expect(during).not.toContain(third.address);
		await until('the other services have noticed', () =>
			[first, second].every(({ members }) => members?.b1 === 'alive, weight 0'),
		);

		startService(third);
		await untilOwners(pods, 'a1,a2,b1');
		await until('all services have noticed', () => pods.every(({ members }) => members?.b1 === 'alive'));
		await expect.poll(() => servedBy(second), { timeout: 15_000 }).toEqual(owners);
	},
);
