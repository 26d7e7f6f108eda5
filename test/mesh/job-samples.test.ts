// Runs the samples of the pages on jobs, rate limits and Socket.IO in docs/services, in simulated time.

import { once } from 'node:events';
import { expect, it, vi } from 'vitest';
import { createCounters } from '../../src/rate-limit/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import { runSample } from '../support/samples.ts';
import { startNodes } from '../support/simulated.ts';

it('one member sends each report and consumes the orders, and another takes over when it leaves', () =>
	runCluster({}, async (cluster) => {
		const reports: string[] = [];
		const consumers = new Set<string>();
		for (const mesh of await startNodes(cluster, ['a', 'b', 'c'])) {
			const sendReport = (dueAt: Date) => reports.push(dueAt.toISOString().slice(11, 19));
			async function consumeOrders(signal: AbortSignal): Promise<void> {
				consumers.add(mesh.name);
				await once(signal, 'abort');
				consumers.delete(mesh.name);
			}
			await runSample('docs/services/jobs.md', 'consumeOrders', { mesh, sendReport, consumeOrders });
		}
		for (const key of ['report', 'orders']) {
			await cluster.sleep(60_000);
			const owner = cluster.nodes[0]!.ring.owner(key)!;
			await cluster.node(owner).leave();
			await cluster.sleep(2_000);
			expect([...consumers]).toEqual([cluster.nodes[0]!.ring.owner('orders')]);
		}
		expect(reports).toEqual(['00:01:00', '00:02:00']);
	}));

it('a member that is cut off stops writing invoices before one of the majority begins', () =>
	runCluster({ onWarning() {} }, async (cluster) => {
		const names = ['a', 'b', 'c', 'd', 'e'];
		const writers: string[] = [];
		for (const name of names) {
			await cluster.start({ name }, (mesh, { sleep }) => {
				function writeNextInvoice(): Promise<void> {
					if (writers.at(-1) !== name) writers.push(name);
					return sleep(100);
				}
				return runSample('docs/services/jobs.md', 'writeNextInvoice', { mesh, writeNextInvoice });
			});
		}
		await cluster.sleep(20_000);
		const first = writers.splice(0).at(-1)!;
		cluster.partition(
			first,
			names.filter((name) => name !== first),
		);
		await cluster.sleep(60_000);
		expect(writers).toEqual([first, expect.any(String)]);
	}));

it('the sixth attempt fails, whichever member counts it', () =>
	runCluster({}, async (cluster) => {
		const nodes = await startNodes(cluster, ['a', 'b']);
		for (const mesh of nodes) createCounters(mesh, 'login');
		await cluster.sleep(2_000);
		const scope = { createCounters, user: 'ada' };
		const attempt = (at: number) =>
			runSample('docs/services/rate-limits.md', 'createCounters(', { ...scope, mesh: nodes[at % 2] });
		for (let at = 0; at < 5; at++) await attempt(at);
		await expect(attempt(5)).rejects.toThrow('Try again in 900 s');
	}));

it('the clients of Socket.IO are told to reload after the crash of another member', () =>
	runCluster({ onWarning() {} }, async (cluster) => {
		const [mesh, other] = await startNodes(cluster, ['a', 'b', 'c']);
		const emit = vi.fn();
		await runSample('docs/services/socket-io.md', 'io.local.emit', { mesh, io: { local: { emit } } });
		await other.leave();
		await cluster.sleep(10_000);
		expect(emit).not.toHaveBeenCalled();
		cluster.kill('c');
		await cluster.sleep(30_000);
		expect(emit).toHaveBeenCalledWith('missed');
	}));
