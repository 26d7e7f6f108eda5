// Real Alertmanagers and a longbow-mesh node in one cluster: plain memberlist with a 200 ms period and a 100 ms ack
// timeout.

import { expect, it } from 'vitest';
import { Alertmanager } from './support/alertmanager.ts';
import { MeshProcess } from './support/mesh-process.ts';
import { describeWith } from './support/programs.ts';
import { QUIET_MS, staysFor } from './support/quiet.ts';

// Alertmanagers delay notifications by their rank among all member names, so ours must sort last.
const NAME = 'zz-mesh';

describeWith('prometheus-alertmanager', 'Alertmanager', () => {
	it('and our node list each other, and its log is quiet', { timeout: QUIET_MS + 60_000 }, async () => {
		const first = await Alertmanager.start();
		const second = await Alertmanager.start({ peer: first.address });
		await second.listsPeers(2);
		const mesh = await MeshProcess.start({ name: NAME, seeds: [second.address] });
		const peers = await first.listsPeers(3);
		expect(peers).toContainEqual({ name: NAME, address: mesh.address });
		for (const { name } of peers) await mesh.willShow(name, { state: 'alive', own: name === NAME });
		await staysFor(QUIET_MS, async () => {
			for (const alertmanager of [first, second]) expect(await alertmanager.peers()).toHaveLength(3);
			expect((await mesh.members()).filter(({ state }) => state === 'alive')).toHaveLength(3);
		});
		for (const alertmanager of [first, second]) {
			expect(alertmanager.complaints).toEqual([]);
			expect(await alertmanager.metric('health_score')).toBe(0);
			expect(await alertmanager.metric('failed_peers')).toBe(0);
		}
	});

	it('receives none of our messages or queries', { timeout: 60_000 }, async () => {
		const alertmanager = await Alertmanager.start();
		const mesh = await MeshProcess.start({ name: NAME, seeds: [alertmanager.address] });
		const other = await MeshProcess.start({ name: `${NAME}-2`, seeds: [mesh.address] });
		const [{ name = '' } = {}] = (await alertmanager.listsPeers(3)).filter((peer) => !peer.name.startsWith(NAME));
		await other.willShow(name, { state: 'alive' });
		const before = await alertmanager.messages();
		for (let round = 0; round < 10; round++) {
			await mesh.publish('deploy', 'v2');
			expect(await mesh.query('load', { to: [name], timeoutMs: 500 })).toEqual([
				{ from: name, answer: 'MESH_NO_HANDLER' },
			]);
		}
		await staysFor(2_000, async () => expect(await alertmanager.messages()).toBe(before));
		expect(alertmanager.complaints).toEqual([]);
	});

	it('joins through our node', async () => {
		const mesh = await MeshProcess.start({ name: NAME });
		const alertmanager = await Alertmanager.start({ peer: mesh.address });
		expect(await alertmanager.listsPeers(2)).toContainEqual({ name: NAME, address: mesh.address });
		await mesh.willShow(NAME, { state: 'alive' });
		expect(alertmanager.complaints).toEqual([]);
	});

	it('detects our leave immediately and our crash within seconds', async () => {
		const alertmanager = await Alertmanager.start();
		const leaver = await MeshProcess.start({ name: NAME, seeds: [alertmanager.address] });
		await alertmanager.listsPeers(2);
		await leaver.leave();
		await alertmanager.listsPeers(1, 2_000);
		const victim = await MeshProcess.start({ name: `${NAME}-2`, seeds: [alertmanager.address] });
		await alertmanager.listsPeers(2);
		victim.process.signal('SIGKILL');
		await alertmanager.listsPeers(1);
	});

	it('is declared dead after a crash', async () => {
		const alertmanager = await Alertmanager.start();
		const mesh = await MeshProcess.start({ name: NAME, seeds: [alertmanager.address] });
		const [{ name = '' } = {}] = (await alertmanager.listsPeers(2)).filter((peer) => peer.name !== NAME);
		alertmanager.process.signal('SIGKILL');
		await mesh.willShow(name, { state: 'dead' });
	});
});
