// Runs the program of docs/serf.md. test/interop/serf-messages.test.ts makes the same calls beside real Serf agents.

import { expect, it, vi } from 'vitest';
import { type NodeOptions, runCluster } from '../../src/testing/index.ts';
import { runSample } from '../support/samples.ts';
import { converged } from '../support/simulated.ts';

it('a member of a Serf cluster prints an event, and answers a query', () =>
	runCluster({}, async (cluster) => {
		const serf = await cluster.start({ name: 'serf-1', compat: 'serf' });
		const log = vi.fn();
		// Simulated nodes have a host each, so the addresses on loopback are left out.
		const createMesh = ({ name, compat }: NodeOptions) => cluster.start({ name, compat });
		await runSample('docs/serf.md', "compat: 'serf'", { createMesh, console: { log } });
		await converged(cluster);

		await serf.publish('deploy', 'v2');
		await cluster.until(() => log.mock.calls.length > 0);
		expect(log.mock.calls).toEqual([['deploying', 'v2']]);
		expect((await serf.request('api-1', 'memory')).text()).toMatch(/^\d+ bytes$/);
	}));
