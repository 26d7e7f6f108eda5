// Which network a cluster chooses on hosts with two. Each row of the table is a cluster on a port of its own.

import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFailed, onTestFinished } from 'vitest';
import { Running } from '../support/running.ts';
import { describeInNamespaces } from './support/describe.ts';
import { type Host, isUp, Network, run } from './support/namespaces.ts';

const PROGRAM = fileURLToPath(new URL('./support/networks-program.mjs', import.meta.url));
const PRIVATE = ['10.77.0.1', '10.77.0.2', '10.77.0.3'];
const WITHIN_MS = 30_000;
/** Two seconds of reports, in which each node checks its address again. */
const STABLE_REPORTS = 20;

type Peers = { readonly seeds?: readonly string[]; readonly join?: readonly string[] };

/** What the first node and the other two are told. */
const PEERS: Record<string, readonly [first: Peers, others: Peers]> = {
	addresses: [{ seeds: PRIVATE }, { seeds: PRIVATE }],
	names: [{ seeds: ['early.internal'] }, { seeds: ['early.internal'] }],
	'late names': [{ seeds: ['late.internal'] }, { seeds: ['late.internal'] }],
};
/** The first node has nothing that shows the network, so these need `allowCidrs` if both networks work. */
const ONE_SIDED: typeof PEERS = {
	join: [{}, { join: ['10.77.0.1'] }],
	'none on the first node': [{}, { seeds: ['10.77.0.1'] }],
};
const ROWS = [
	...Object.entries(PEERS).map(([title, peers]) => ({ title, peers, allowCidrs: [] })),
	...Object.entries({ ...PEERS, ...ONE_SIDED }).map(([title, peers]) => ({
		title: `${title}, with allowCidrs`,
		peers,
		allowCidrs: ['10.77.0.0/24'],
	})),
];

describeInNamespaces('a cluster on hosts with two networks', () => {
	it.each(['shared', 'separate'] as const)(
		'uses that of its peers, if that of the default route is %s',
		async (second) => {
			const network = await Network.create({ hosts: 3 });
			onTestFinished(() => network.close());
			await addDefaultNetwork(network, second === 'shared');
			const directory = mkdtempSync(join(tmpdir(), 'longbow-hosts-'));
			onTestFinished(() => rmSync(directory, { recursive: true }));
			const publish = (name: string): void =>
				appendFileSync(join(directory, 'hosts'), PRIVATE.map((host) => `${host} ${name}\n`).join(''));
			writeFileSync(join(directory, 'resolv.conf'), 'nameserver 127.0.0.1\n');

			publish('early.internal');
			const programs = network.hosts.map((host, index) => start(host, index, directory));
			for (const program of programs) await program.until('its nodes have started', () => program.stdout, WITHIN_MS);
			onTestFailed(() => console.error(programs.map(({ stderr }) => stderr).join('')));
			publish('late.internal');
			for (const { child } of programs) child.send('join');

			const expected = Object.fromEntries(ROWS.map(({ title }) => [title, PRIVATE.join()]));
			await expect.poll(() => recentViews(programs), { timeout: WITHIN_MS }).toEqual([expected]);
		},
	);

	it('does not move to the network of a join that has failed', async () => {
		const network = await Network.create({ hosts: 1 });
		onTestFinished(() => network.close());
		await addDefaultNetwork(network, false);
		const code = `import { createMesh } from 'longbow-mesh';
			const mesh = await createMesh({ allowCidrs: ['0.0.0.0/0'] });
			await mesh.join(['10.77.0.9']).catch((error) => console.log(error.code, mesh.address.host));
			await mesh.close();`;
		const command = [process.execPath, '--input-type=module', '-e', code];
		const program = new Running('ip', ['netns', 'exec', network.hosts[0]!.namespace, ...command]);
		const printed = await program.until('its join has failed', () => program.stdout, WITHIN_MS);
		expect(printed).toBe('MESH_JOIN_FAILED 203.0.113.1\n');
	});
});

async function addDefaultNetwork({ hub, hosts }: Network, isShared: boolean): Promise<void> {
	const ip = (namespace: string, command: string) => run('ip', ['-n', namespace, ...command.split(' ')]);
	await ip(hub, 'link add br1 up type bridge');
	for (const [index, { namespace }] of hosts.entries()) {
		await ip(hub, `link add w${index} up type veth peer name eth1 netns ${namespace}`);
		if (isShared) await ip(hub, `link set w${index} master br1`);
		await ip(namespace, `address add 203.0.113.${index + 1}/24 dev eth1`);
		await ip(namespace, 'link set eth1 up');
		await ip(namespace, 'route add default via 203.0.113.254');
	}
	await Promise.all(hosts.map((host) => isUp(host, 'eth1')));
}

function start({ namespace }: Host, index: number, etc: string): Running {
	const rows = ROWS.map(({ title, peers: [first, others], allowCidrs }, row) => {
		const { seeds, join } = index === 0 ? first : others;
		return { title, join, options: { name: `n${index}`, port: 7950 + row, seeds, allowCidrs } };
	});
	// `ip netns exec` gives the command a mount namespace of its own.
	const mount = 'mount --bind "$0/hosts" /etc/hosts && mount --bind "$0/resolv.conf" /etc/resolv.conf && exec "$@"';
	const command = ['sh', '-c', mount, etc, process.execPath, PROGRAM, JSON.stringify(rows)];
	const env = { PATH: process.env.PATH, RESOLV_MULTI: 'on' };
	return new Running('ip', ['netns', 'exec', namespace, ...command], { env, ipc: true });
}

/** The different reports among the last ones of all hosts. */
function recentViews(programs: readonly Running[]): unknown[] {
	const lines = programs.flatMap(({ stdout }) => stdout.split('\n').slice(-STABLE_REPORTS - 1, -1));
	return [...new Set(lines)].map((line) => JSON.parse(line));
}
