// The program of `helm test`, against real agents.

import { describe, expect, it, onTestFinished } from 'vitest';
import { type AgentProcess, startAgentProcess } from '../support/agent-process.ts';
import { kubeToolsPresent } from '../support/kube-tools.ts';
import { runInTest } from '../support/run-in-test.ts';
import { only, render } from './support/helm.ts';

const env = { LONGBOW_GOSSIP_KEYS: Buffer.alloc(32, 'key').toString('base64') };

async function start(name: string, ...join: string[]): Promise<AgentProcess> {
	const agent = await startAgentProcess(name, { join, env });
	onTestFinished(() => agent.end());
	return agent;
}

describe.runIf(kubeToolsPresent('the pod of helm test'))('helm test', () => {
	it('waits until all members are alive', async () => {
		const first = await start('first');
		const { command, args } = only(await render({ values: { replicas: 2 } }), 'Pod').spec.containers[0];
		const local = args.map((each: string) => each.replace('longbow-metrics:9090', first.metrics));
		const test = runInTest(process.execPath, [...command.slice(1), ...local]);
		await test.until('it has counted', () => test.printed.includes('1 of 2 members are alive'));

		await start('second', first.gossip);
		expect(await test.closed).toBe(0);
		expect(test.printed).toContain('2 of 2 members are alive');
	});
});
