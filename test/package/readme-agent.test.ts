// Runs the README's lines for the agent as they stand, in a network namespace, where their fixed ports are free.

import { expect, it, onTestFinished } from 'vitest';
import { describeInNamespaces } from '../netns/support/describe.ts';
import { Network } from '../netns/support/namespaces.ts';
import { read } from '../support/manual.ts';
import { runInTest } from '../support/run-in-test.ts';
import { hasTools } from '../support/tools.ts';
import { installPackage } from './installed.ts';

const [, lines = ''] = /^## Agent\n.*?^```sh\n(.*?)^```$/ms.exec(read('README.md')) ?? [];
const hasGrpcurl = process.env.CI === 'true' || hasTools('the line of the README that calls MeshStatus', 'grpcurl');

/** The members in the result that grpcurl prints. */
function membersIn(output: string): unknown {
	const [, body = ''] = /"body": "([^"]+)"/.exec(output) ?? [];
	return JSON.parse(Buffer.from(body, 'base64').toString());
}

describeInNamespaces('README.md', () => {
	it('has lines that start two agents, query one, and stop both', { timeout: 120_000 }, async () => {
		using installed = installPackage();
		const network = await Network.create({ hosts: 1 });
		onTestFinished(() => network.close());
		const script = hasGrpcurl ? lines : lines.replace(/^grpcurl .*\n/m, '');
		// `wait` returns only when both agents have ended.
		const command = ['bash', '-e', '-o', 'pipefail', '-c', `${script}wait`];
		const shell = runInTest('ip', ['netns', 'exec', network.hosts[0]!.namespace, ...command], {
			cwd: installed.project,
		});

		expect(await shell.closed, shell.output).toBe(0);
		expect(shell.lines).toContain('gossip_active_members 2');
		if (hasGrpcurl) {
			expect(membersIn(shell.stdout)).toMatchObject([
				{ ID: 'a', Addr: '127.0.0.1:7946', Status: 0 },
				{ ID: 'b', Addr: '127.0.0.1:7947', Status: 0 },
			]);
		}
	});
});
