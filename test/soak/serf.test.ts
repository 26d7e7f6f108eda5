// Five minutes of events and queries between agents of Serf and nodes of ours.

import { expect, it, vi } from 'vitest';
import { MeshProcess } from '../interop/support/mesh-process.ts';
import { describeWith } from '../interop/support/programs.ts';
import { staysFor } from '../interop/support/quiet.ts';
import { SerfAgent } from '../interop/support/serf-agent.ts';

const MS = 300_000;
const NAMES = ['mesh-1', 'mesh-2', 'serf-1', 'serf-2'];

describeWith('serf', 'soak: messages in a Serf cluster', () => {
	it('are all delivered without warnings from Serf', { timeout: MS + 120_000 }, async () => {
		const handlers = ['query:load=cat; echo -n 1'];
		const options = { compat: 'serf', subscriptions: ['deploy'], handles: { load: '1' } } as const;
		const serf = await SerfAgent.start({ name: 'serf-1', handlers });
		const mesh = await MeshProcess.start({ name: 'mesh-1', seeds: [serf.address], ...options });
		const others = [
			await SerfAgent.start({ name: 'serf-2', join: mesh.address, handlers }),
			await MeshProcess.start({ name: 'mesh-2', seeds: [serf.address], ...options }),
		];
		for (const name of NAMES) for (const agent of [serf, ...others]) await agent.willShow(name, {});

		let [rounds, repeated] = [0, 0];
		await staysFor(MS, async () => {
			rounds++;
			await serf.command('event', 'deploy', `serf ${rounds}`);
			await mesh.publish('deploy', `mesh ${rounds}`);
			const allAnswer = async (): Promise<boolean> => {
				const [{ Responses }, answers] = await Promise.all([serf.query('load'), mesh.query('load')]);
				expect(answers).toEqual(NAMES.map((from) => ({ from, answer: '1' })));
				return NAMES.every((name) => Responses[name] === '1');
			};
			// Serf's gossip occasionally misses a member, so allow a few retries.
			while (!(await allAnswer())) expect(++repeated).toBeLessThan(10);
		});
		const sent = Array.from({ length: rounds }, (_, i) => [`mesh ${i + 1}`, `serf ${i + 1}`]).flat();
		for (const node of [mesh, others[1] as MeshProcess]) {
			await vi.waitFor(async () => {
				const received = (await node.received()).map(({ text }) => text);
				expect(received.toSorted()).toEqual(sent.toSorted());
			}, 30_000);
		}
		for (const agent of [serf, others[0] as SerfAgent]) {
			// Ignore errors about RPC connections that our commands close early.
			expect(agent.complaints.filter((line) => !line.includes('agent.ipc'))).toEqual([]);
		}
		console.info(
			`serf: ${rounds} rounds of two events and two queries to four members, ${repeated} queries asked again`,
		);
	});
});
