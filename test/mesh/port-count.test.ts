// The option `portCount`: several nodes on each host, which take the first free port of a range.

import { expect, it } from 'vitest';
import type { Discovery } from '../../src/discovery/index.ts';
import type { Mesh } from '../../src/mesh/index.ts';
import { type NodeOptions, type RunOptions, runCluster, type TestCluster } from '../../src/testing/index.ts';

const WEB = { name: 'web', portCount: 4, seeds: [] };

const namesOf = (mesh: Mesh): string[] => mesh.members.map(({ name }) => name);

async function warningsOf(test: (cluster: TestCluster) => Promise<void>, options?: RunOptions): Promise<string[]> {
	const warnings: string[] = [];
	await runCluster({ ...options, onWarning: ({ message }) => warnings.push(message) }, test);
	return warnings;
}

/** Starts the only node of a host on the last port of its range. */
async function startOnLastPort(cluster: TestCluster, options: NodeOptions & { portCount: number }): Promise<Mesh> {
	const nodes = await Promise.all(Array.from({ length: options.portCount }, () => cluster.start(options)));
	const last = nodes.pop()!;
	await Promise.all(nodes.map((mesh) => mesh.leave()));
	await cluster.until(() => last.members.length === 1);
	return last;
}

it('the nodes of a host take the first free ports, and find each other without seeds', async () => {
	await runCluster({}, async (cluster) => {
		const [first, second] = await Promise.all([cluster.start(WEB), cluster.start(WEB)]);
		await second.ready();
		expect(namesOf(second)).toEqual(['web-7946', 'web-7947']);
		expect(second.address).toEqual({ host: first.address.host, port: 7947 });
		expect(second.options).toEqual(WEB);

		await first.leave();
		const next = await cluster.start(WEB);
		expect(next.name).toBe('web-7946');
		await next.ready();
		expect(namesOf(next)).toEqual(['web-7946', 'web-7947']);
		expect((await cluster.restart('web-7947')).name).toBe('web-7947');
	});
});

it('createMesh fails if all ports are in use', async () => {
	await runCluster({}, async (cluster) => {
		const start = (): Promise<Mesh> => cluster.start({ ...WEB, portCount: 2 });
		await Promise.all([start(), start()]);
		await expect(start()).rejects.toMatchObject({
			code: 'MESH_START_FAILED',
			message: expect.stringContaining('the ports 7946 to 7947 are all in use'),
			cause: { code: 'NET_ADDRESS_IN_USE' },
		});
		expect(cluster.nodes).toHaveLength(2);
	});
});

it.each<[string, RunOptions, number]>([
	['UDP', {}, 10],
	['TCP alone', { network: { loss: 1 } }, 2_000],
])('a seed stands for all ports, and unused ones do not slow a join over %s', async (_, network, timeoutMs) => {
	await runCluster(network, async (cluster) => {
		// Two hosts that are down, and one whose only node has the last port.
		await cluster.start({ name: 'far', ip: '10.1.0.3', port: 7946 + 31 });
		// Beside a member that is still new, a node would wait for those two.
		await cluster.sleep(4_000);
		const seeds = ['10.1.0.1', '10.1.0.2', '10.1.0.3'];
		const mesh = await cluster.start({ name: 'web', portCount: 32, seeds });
		await cluster.until(() => mesh.member('far'), { timeoutMs });
		// Readiness also waits for the first probe, and is evaluated every 100 ms.
		await cluster.until(() => mesh.readiness.ready, { timeoutMs: 300 });
		expect(namesOf(mesh)).toEqual(['far', 'web-7946']);
	});
});

it('a seed at another port stands only for itself', async () => {
	await runCluster({}, async (cluster) => {
		await cluster.start({ name: 'far', port: 7948 });
		const mesh = await cluster.start({ ...WEB, seeds: ['far:7947'] });
		await mesh.ready();
		expect(namesOf(mesh)).toEqual(['web-7946']);
	});
});

it('nodes that have found each other contact all ports of a peer as soon as it is discovered', async () => {
	await runCluster({}, async (cluster) => {
		const far = await startOnLastPort(cluster, { ...WEB, name: 'far' });
		const addresses = [{ host: far.address.host, port: 7946 }];
		const counts: unknown[] = [];
		const slow: Discovery = {
			name: 'slow',
			health: { provider: 'slow', addresses, answeredAtMs: 0, errors: 0, problem: undefined },
			async *watch(_signal, _family, members) {
				await cluster.sleep(50);
				counts.push(members?.());
				yield addresses;
			},
		};
		const start = (): Promise<Mesh> => cluster.start({ ...WEB, discovery: [slow] });
		for (const mesh of await Promise.all([start(), start()])) {
			await mesh.ready();
			expect(namesOf(mesh)).toEqual(['far-7949', 'web-7946', 'web-7947']);
		}
		// Providers query often while this is 1.
		expect(counts).toEqual([1, 1]);
	});
});

it('two hosts that started in a partition merge, and then leave the unused ports alone', async () => {
	const warnings = await warningsOf(async (cluster) => {
		const far = await startOnLastPort(cluster, { ...WEB, name: 'far' });
		const nodes = await Promise.all([0, 1].map(() => cluster.start({ ...WEB, seeds: ['far'] })));
		const heal = cluster.partition(far.name, ['web-7946', 'web-7947']);
		await cluster.sleep(5_000);
		expect(namesOf(far)).toEqual([far.name]);
		heal();
		await cluster.until(() => far.members.length === 3, { timeoutMs: 6_000 });
		expect(nodes[0]!.discovery[0]!.addresses).toEqual([far.address]);

		await cluster.sleep(3_000);
		const outsider = await cluster.start({ name: 'outsider', ip: far.address.host, port: 7947, seeds: [] });
		await cluster.sleep(15_000);
		expect(namesOf(outsider)).toEqual(['outsider']);
	});
	expect(warnings).toEqual([]);
});

it.each([[[]], [['web']], [['10.0.0.1', '10.0.0.1:7948']]])(
	'a node that is alone on its host has no warning with the seeds %j',
	async (seeds) => {
		const warnings = await warningsOf(async (cluster) => {
			const squatter = await cluster.start({ name: 'other', ip: '10.0.0.1' });
			const starting = cluster.start({ ...WEB, ip: '10.0.0.1', seeds });
			await squatter.close();
			const mesh = await starting;
			await cluster.sleep(50_000);
			expect(mesh.name).toBe('web-7947');
			expect(mesh.readiness).toEqual({ ready: true, reasons: [] });
		});
		expect(warnings).toEqual([]);
	},
);

it('an incompatible peer is reported at the port that it uses', async () => {
	const warnings = await warningsOf(async (cluster) => {
		await cluster.start({ name: 'far', port: 7948, label: 'other' });
		const mesh = await cluster.start({ ...WEB, seeds: ['far'], label: 'shop' });
		await cluster.until(() => mesh.status.isolation);
	});
	expect(warnings).toEqual([expect.stringContaining(':7948 has another label')]);
});

it('the allow list and the limit of names apply to the name with its suffix', async () => {
	await runCluster({}, async (cluster) => {
		await cluster.start({ ...WEB, allowNames: ['web-7946'] });
		await expect(cluster.start({ ...WEB, allowNames: ['web-7946'] })).rejects.toThrow('"web-7947"');
		await expect(cluster.start({ ...WEB, name: 'w'.repeat(124) })).rejects.toThrow('is not 1 to 128 bytes');
	});
});
