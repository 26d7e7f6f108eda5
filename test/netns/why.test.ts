// Diagnoses of `why` for real faults in network namespaces.

import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import type { WhyDocument } from '../../src/status/index.ts';
import { until } from '../support/until.ts';
import { Agent } from './support/agent.ts';
import { Cluster } from './support/cluster.ts';
import { describeInNamespaces } from './support/describe.ts';

describeInNamespaces('why, on six hosts', () => {
	let cluster: Cluster;

	beforeAll(async () => {
		cluster = await Cluster.start({ hosts: 6, env: { LONGBOW_GOSSIP_SUSPICION_TIMEOUT: '2s' } });
	});
	beforeEach(() => cluster.mend());
	afterAll(() => cluster?.close());

	/** Polls `why` until its conclusion has one of the codes. */
	async function concludes(agent: Agent, member: string, ...codes: readonly string[]): Promise<WhyDocument> {
		let last: WhyDocument | undefined;
		try {
			return await until(`${agent.name} concludes ${codes} of ${member}`, async () => {
				last = await cluster.why(agent, member);
				return codes.includes(last.likely.code) ? last : undefined;
			});
		} catch (error) {
			throw new Error(`${(error as Error).message}; at last: ${JSON.stringify(last, undefined, 1)}`, { cause: error });
		}
	}

	it('blames the path when a link is blocked in one direction', async () => {
		const { agents, network, switchboard } = cluster;
		await switchboard.cut([network.hosts[1]!], [network.hosts[4]!]);
		const { likely, state } = await concludes(agents[1]!, 'a5', 'path');
		expect([state, likely.text]).toEqual([
			'alive',
			expect.stringMatching(/^Likely cause: the network path from this node to it, or back\. a\d.* reached it\./),
		]);
	});

	it('reports an outage during a partition, and a partition afterwards', async () => {
		await cluster.isWhole();
		const { agents, network, switchboard } = cluster;
		await switchboard.part(network.hosts.slice(0, 3), network.hosts.slice(3));
		// Until then, the text depends on whether a roll call has marked the member.
		await until('each half is dead to the other', () => agents[0]!.those('dead').length === 3, 20_000);
		const during = await concludes(agents[0]!, 'a5', 'outage');
		expect(during.likely.text).toMatch(
			/^Likely they crashed together, or the network is partitioned: a4 and a6 stopped answering within /,
		);
		expect(during.likely.text).toMatch(/ within 4\.0s of it; (1 other has|2 others have) answered since\.$/);
		await cluster.mend();
		const after = await concludes(agents[0]!, 'a5', 'partition');
		expect(after.likely.text).toMatch(
			/^Likely the network was partitioned: a4 and a6 stopped answering within 4\.0s of it, /,
		);
	});

	it('reports a crash, and then rejected packets after a restart with another key', async () => {
		const { agents, network } = cluster;
		await cluster.kill(agents[5]!);
		// While it is only suspect, this node may not know of the refused connections yet.
		const { likely } = await concludes(agents[0]!, 'a6', 'process');
		expect(likely.text).toMatch(/^Likely (its process has ended|cause: its process or host)/);
		const stranger = await Agent.start(network.hosts[5]!, {
			name: 'a6',
			seeds: [agents[0]!.gossip],
			env: { LONGBOW_GOSSIP_KEYS: Buffer.alloc(32, 7).toString('base64') },
		});
		try {
			const refused = await concludes(agents[0]!, 'a6', 'key');
			expect(refused.likely.text).toMatch(
				/^It sends packets, but this node rejected \d+ packets? from 10\.[\d.]+ in the last 10m/,
			);
		} finally {
			await stranger.kill();
		}
		await cluster.startAgent(5);
		await cluster.isWhole();
	});

	it('reports a stall on both the observer and the stalled agent', async () => {
		const { agents } = cluster;
		const [first, , , stalled] = agents as [Agent, Agent, Agent, Agent];
		stalled.signal('SIGSTOP');
		const stoppedAt = Date.now();
		// It may already be suspect, so also wait long enough for the pause to count as a stall.
		const missed = (): boolean => Date.now() - stoppedAt > 1_000 && !first.those('alive').includes(stalled.name);
		await until('missed', missed, 20_000);
		stalled.signal('SIGCONT');
		await cluster.isWhole();
		await concludes(first, stalled.name, 'stalled', 'packets-lost', 'unreachable-for-a-while');
		const { likely } = await concludes(stalled, stalled.name, 'self-overloaded');
		expect(likely.text).toMatch(
			/^This is the node that you are asking\. It is overloaded: its process stalled (once|\d+ times) /,
		);
	});
});
