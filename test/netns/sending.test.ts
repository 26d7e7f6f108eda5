// Packets that the kernel holds back or rejects.

import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { runInTest } from '../support/run-in-test.ts';
import { until } from '../support/until.ts';
import { Agent } from './support/agent.ts';
import { describeInNamespaces } from './support/describe.ts';
import { type Host, Network, run } from './support/namespaces.ts';

const PROGRAM = fileURLToPath(new URL('./support/send-buffer-program.mjs', import.meta.url));

describeInNamespaces('sending packets', () => {
	let network: Network;
	let host: Host;
	beforeEach(async () => {
		network = await Network.create({ hosts: 1 });
		host = network.hosts[0]!;
	});
	afterEach(() => network?.close());

	const ip = (command: string): Promise<string> => run('ip', ['-n', host.namespace, ...command.split(' ')]);

	it('is not blocked by hundreds of packets for hosts that do not answer ARP', async () => {
		// The kernel then holds them for longer than the test runs, instead of 3 s.
		await ip('ntable change name arp_cache dev eth0 retrans 600000');
		const program = runInTest('ip', ['netns', 'exec', host.namespace, process.execPath, PROGRAM]);
		const lines: string[] = [];
		program.onLine((line) => lines.push(line));
		await until('the packet behind them arrives', () => lines.includes('received'));
	});

	it('is logged by the agent if it keeps failing with EINVAL', async () => {
		// The limit of the neighbour table applies to the whole machine, so a route causes the error.
		await ip('route add blackhole 10.77.0.100');
		const agent = await Agent.start(host, { name: 'a', seeds: ['10.77.0.100:7946'] });
		const reason = await until('the agent logs it', () => agent.unsent[0], 20_000);
		expect(reason).toMatch(/sends fail with EINVAL.*docs\/tuning\.md#large-clusters/);
	});
});
