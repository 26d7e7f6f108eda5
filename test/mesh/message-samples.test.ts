// Runs the samples of docs/extras/messages.md for handlers that fail and for subscribers that compute.

import { readFileSync } from 'node:fs';
import { expect, it, vi } from 'vitest';
import { runCluster } from '../../src/testing/index.ts';
import type { SimCluster } from '../../src/testing/sim-cluster.ts';
import { startNodes } from '../support/simulated.ts';

const page = readFileSync(new URL('../../docs/extras/messages.md', import.meta.url), 'utf8');

/** Runs the first code block below the heading, with `scope` in place of its imports. */
function runSample(heading: string, scope: Record<string, unknown>): void {
	const sample = new RegExp(`^#+ ${heading}$.*?^\`\`\`js$(.*?)^\`\`\`$`, 'ms').exec(page)![1]!;
	new Function(...Object.keys(scope), sample.replace(/^import .*$/gm, ''))(...Object.values(scope));
}

it('a handler logs its error, and the request still fails', () =>
	runCluster({}, async (cluster) => {
		const [mesh, other] = await startNodes(cluster, ['a', 'b']);
		const bug = new TypeError('cart is undefined');
		const error = vi.fn();
		runSample('Errors of a handler', { mesh, console: { error }, checkOut: () => Promise.reject(bug) });
		await expect(other.request('a', 'checkout', {})).rejects.toMatchObject({ code: 'MESH_HANDLER_FAILED' });
		expect(error.mock.calls).toEqual([[bug]]);
	}));

it.each([
	['is not suspected if each call waits for its own turn', true],
	['is declared dead without that wait', false],
])('a member whose subscriber computes after an await %s', (_, waits) =>
	runCluster({}, async (cluster) => {
		const [mesh, other] = await startNodes(cluster, ['a', 'b', 'c']);
		await cluster.sleep(1_500);
		const { loop } = (cluster as SimCluster).process('a');
		const failures = new Set<string>();
		for (const type of ['suspect', 'dead'] as const) other.on(type, () => failures.add(type));
		const render = vi.fn(() => loop.block(100));
		const setImmediate = () => waits && new Promise<void>((resolve) => loop.after(0, 'immediates', resolve));
		runSample('Slow work after an await', { mesh, setImmediate, render, loadTemplate: async () => 'cached' });
		for (let i = 0; i < 120; i++) void other.send('a', 'invoice', i);
		await cluster.sleep(20_000);
		expect(render).toHaveBeenCalledTimes(120);
		expect([...failures]).toEqual(waits ? [] : ['suspect', 'dead']);
	}),
);
