// A node that has seen many deployments holds little more memory than a young one.

import { expect, it } from 'vitest';
import { createCounters } from '../../src/rate-limit/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { heldBytes } from '../support/garbage.ts';

const OTHERS = 3;
/** The simulator keeps a process that has ended until its timers are due. */
const TIMERS_MS = 60_000;
/** Without streams and with fixed addresses, the simulator keeps nothing of a process that has been replaced. */
const OPTIONS = { weight: 10, tags: { role: 'api' }, streams: false, seeds: ['10.0.1.1'] };
const OLD = { ...OPTIONS, name: 'old', ip: '10.0.1.1' };

function startOther(cluster: TestCluster, number: number): Promise<unknown> {
	const place = number % OTHERS;
	const options = { ...OPTIONS, name: `api-${number}`, alias: `place-${place}`, ip: `10.0.2.${place + 1}` };
	return cluster.start(options, (mesh) => void createCounters(mesh, 'login'));
}

async function live(cluster: TestCluster, replacements: number): Promise<void> {
	const old = await cluster.start(OLD);
	const group = old.group({ role: 'api' });
	const counters = createCounters(old, 'login');
	old.own('orders', () => undefined);
	for (let number = 0; number < OTHERS + replacements; number++) {
		const place = `place-${number % OTHERS}`;
		if (number >= OTHERS && number % 10 === 0) cluster.kill(place);
		else if (number >= OTHERS) await cluster.node(place).leave();
		await startOther(cluster, number);
		await cluster.until(() => old.member(`api-${number}`));
		group.route('order:1');
		void old.publish('evict', number, { to: group });
		await counters.add('ada', 1, 1_000);
	}
	await cluster.sleep(TIMERS_MS);
	expect(group.members).toHaveLength(1 + OTHERS);
	expect(old.status.members).toHaveLength(1 + OTHERS + replacements);
}

/** The memory that is freed when the node is replaced by one that has only just started. */
function bytesAfter(replacements: number): Promise<number> {
	return runCluster({ timeoutMs: 3_600_000, onWarning: () => undefined }, async (cluster) => {
		await live(cluster, replacements);
		const before = heldBytes();
		await cluster.node('old').close();
		await cluster.start({ ...OLD, seeds: [] });
		await cluster.sleep(TIMERS_MS);
		return before - heldBytes();
	});
}

it.each([20, 300])('holds at most five times as much as a young node after %i replacements', async (count) => {
	const young = await bytesAfter(0);
	const old = await bytesAfter(count);
	// Fails if the node was not freed: the points of one ring alone take more.
	expect(Math.min(young, old)).toBeGreaterThan(400_000);
	expect(old).toBeLessThan(5 * young);
});
