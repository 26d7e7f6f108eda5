// Two nodes never share a port, although each binds a group of sockets that could be shared.

import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { describeInNamespaces } from './support/describe.ts';
import { Network, run } from './support/namespaces.ts';

const PROGRAM = fileURLToPath(new URL('support/port-race-program.mjs', import.meta.url));

/** Returns each worker's port or error code, for each round. The host has only the ports 40000 to 40007 for port 0. */
async function race(workers: number, rounds: number, port: number): Promise<(number | string)[][]> {
	const network = await Network.create({ hosts: 1 });
	onTestFinished(() => network.close());
	const exec = (...command: string[]) => run('ip', ['netns', 'exec', network.hosts[0]!.namespace, ...command]);
	await exec('sh', '-c', 'echo 40000 40007 >/proc/sys/net/ipv4/ip_local_port_range');
	const lines = (await exec(process.execPath, PROGRAM, `${workers}`, `${rounds}`, `${port}`)).trim().split('\n');
	expect(lines).toHaveLength(rounds);
	return lines.map((line) => JSON.parse(line));
}

describeInNamespaces('processes that start at the same moment', () => {
	it('with the same port: one gets it, and the others find it in use', async () => {
		for (const results of await race(4, 30, 7946))
			expect(results.sort()).toEqual([7946, ...new Array(3).fill('NET_ADDRESS_IN_USE')]);
	});

	it('with port 0: each gets its own port, although there are few', async () => {
		for (const results of await race(4, 30, 0))
			expect(new Set(results.filter((result) => typeof result === 'number')).size).toBe(4);
	});
});
