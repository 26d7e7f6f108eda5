// Member objects, the live stream and a gauge show silent members.

import { expect, it } from 'vitest';
import { createMetrics } from '../../src/serve/metrics/index.ts';
import { LiveView, memberObject } from '../../src/status/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import { startNodes } from '../support/simulated.ts';
import { testFacts } from '../support/status-source.ts';

const REACHED = ['a', 'b', 'c'];
const SILENT = Array.from({ length: 9 }, (_, i) => `x${i}`);

const marked = (members: readonly { ID: string; Silent?: true }[] = []): string[] =>
	members.flatMap(({ ID, Silent }) => (Silent ? [ID] : []));

it('shows the marks in member objects, the live stream and a gauge, until the members answer', () =>
	runCluster({ onWarning: ({ code }) => expect(code).toBe('MESH_MEMBERS_SILENT') }, async (cluster) => {
		await startNodes(cluster, [...REACHED, ...SILENT]);
		// A roll call needs some successful probes first.
		await cluster.sleep(2_000);
		const a = cluster.node('a');
		const live = new LiveView(a.status, { origin: 'live', facts: testFacts, discovery: () => [] });
		const expectMarked = (names: readonly string[]): void => {
			live.refresh();
			expect(marked(live.snapshot().members)).toEqual(names);
			expect(marked(a.status.members.map((member) => memberObject(a.status, member)))).toEqual(names);
			expect(createMetrics(a.status).page()).toContain(`\ngossip_silent_members ${names.length}\n`);
		};
		expectMarked([]);
		const heal = cluster.partition(REACHED, SILENT);
		await cluster.until(() => SILENT.every((name) => a.member(name)?.silent));
		expectMarked(SILENT);
		heal();
		await cluster.until(() => a.members.every(({ silent }) => !silent));
		expectMarked([]);
	}));
