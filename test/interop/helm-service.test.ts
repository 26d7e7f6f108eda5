// The documented values for a service in `extraContainers`: the rendered probe and hook, run against real agents.

import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startAgentProcess } from '../support/agent-process.ts';
import { cli } from '../support/cli.ts';
import { kubeToolsPresent } from '../support/kube-tools.ts';
import { at, start } from '../support/mesh.ts';
import { freePort } from '../support/ports.ts';
import { until } from '../support/until.ts';
import { CHART, type KubeObject, only, render, renderNotes } from './support/helm.ts';
import { typeProblems } from './support/helm-types.ts';
import { restrictedProblems } from './support/pod-security.ts';

const file = join(CHART, '../service.values.yaml');
const LEAVE_SECONDS_MAX = 3;

describe.runIf(kubeToolsPresent('a service beside the agent'))('a service beside the agent', () => {
	it('is a valid, restricted pod, whose service outlasts the leave and has time left to stop', async () => {
		const statefulSet = only(await render({ file }), 'StatefulSet');
		const pod = statefulSet.spec.template.spec;
		expect([typeProblems(statefulSet), restrictedProblems(pod)]).toEqual([[], []]);
		const [agent, service] = pod.containers;
		const [program, seconds] = service.lifecycle.preStop.exec.command;
		expect(program).toBe('sleep');
		expect(Number(seconds)).toBeGreaterThan(LEAVE_SECONDS_MAX);
		expect(pod.terminationGracePeriodSeconds - Number(seconds)).toBe(10);
		const metrics = agent.ports.find(({ name }: KubeObject) => name === 'metrics');
		expect(service.readinessProbe.httpGet.port).toBe(metrics.containerPort);
	});

	it('is ready only while it owns keys, and owns none after the hook of the agent', async () => {
		const [container, { readinessProbe }] = only(await render({ file }), 'StatefulSet').spec.template.spec.containers;
		const port = await freePort();
		const url = container.env.find(({ name }: KubeObject) => name === 'LONGBOW_HEALTH_CHECK_HTTP').value;
		const env = { LONGBOW_HEALTH_CHECK_HTTP: url.replace('3000', port), LONGBOW_HEALTH_CHECK_INTERVAL: '100ms' };
		const peer = await start('peer', { weight: 0 });
		const agent = await startAgentProcess('pod', {
			env: { ...env, LONGBOW_HEALTH_CHECK_TIMEOUT: '10s' },
			join: [at(peer)],
		});
		onTestFinished(() => agent.end());
		const probe = (path: string = readinessProbe.httpGet.path) => fetch(`http://${agent.metrics}${path}`);

		await until('the agent alone is ready', async () => (await probe('/readyz')).ok);
		await until('the failed check', () => peer.member('pod')?.tags['health-check'] === 'refused');
		const failing = await probe();
		const reasons = ['This node has weight 0, because the health check of its service fails (connection refused).'];
		expect([failing.status, await failing.json()]).toEqual([503, { ready: false, reasons }]);

		const service = createServer((_, response) => response.end()).listen(port, '127.0.0.1');
		onTestFinished(() => void service.close());
		await once(service, 'listening');
		await until('the pod is ready and owns keys', async () => (await probe()).ok && peer.ring.owner('key') === 'pod');

		const hook: string[] = container.lifecycle.preStop.exec.command;
		expect((await cli(hook.slice(1).with(-1, agent.status))).code).toBe(0);
		await until('the leave', () => peer.member('pod')?.state === 'left');
		expect(peer.ring.owner('key')).toBeUndefined();
	});

	it('gets a warning for a missing probe or hook', async () => {
		expect(await renderNotes({ file })).not.toContain('WARNING');
		const notes = await renderNotes({ file, values: { extraContainers: [{ name: 'service', image: 'service' }] } });
		expect(notes).toMatch(/WARNING.*readinessProbe.*WARNING.*preStop/s);
	});
});
