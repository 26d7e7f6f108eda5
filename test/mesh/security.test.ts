// Migration from plaintext to encryption, and allow lists of memberlist peers.

import { expect, it } from 'vitest';
import type { MeshEvent } from '../../src/mesh/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import { log, names } from '../support/mesh-views.ts';
import { converged } from '../support/simulated.ts';

/** Rejection codes of an encryption mismatch. Others can occur when a restarted node receives late responses. */
const UNREADABLE: readonly string[] = [
	'cannot-decrypt',
	'bad-msgpack',
	'bad-field',
	'unknown-type',
	'truncated',
	'empty',
];

function trouble(events: readonly MeshEvent[]): readonly MeshEvent[] {
	return events.filter((event) => {
		if (event.type === 'state') return event.to === 'suspect' || event.to === 'dead';
		return event.type === 'rejected' && UNREADABLE.includes(event.code);
	});
}

it.each([true, false])('three rollouts enable encryption without suspicions or rejections (streams: %s)', (streams) =>
	runCluster({}, async (cluster) => {
		const members = ['a', 'b', 'c', 'd'];
		const keys = [new Uint8Array(32).fill(7)];
		const events: MeshEvent[][] = [];
		for (const name of members) await cluster.start({ name, streams }, (mesh) => events.push(log(mesh)));
		await converged(cluster);
		for (const [verifyIncoming, verifyOutgoing] of [
			[false, false],
			[false, true],
			[true, true],
		]) {
			for (const name of members) {
				await cluster.node(name).leave();
				await cluster.restart(name, { keys, verifyIncoming, verifyOutgoing });
				await converged(cluster);
			}
			expect(events.flatMap(trouble)).toEqual([]);
		}
		const plaintext = await cluster.start({ name: 'plaintext', streams });
		await expect(plaintext.join(['a'])).rejects.toMatchObject({ code: 'MESH_JOIN_FAILED' });
		for (const name of members) expect(names(cluster.node(name))).toBe('a b c d');
	}),
);

it('an allow list on memberlist peers keeps an excluded node unready, although it sees them', () =>
	runCluster({}, async (cluster) => {
		const peer = { extensions: false, allowNames: ['a', 'b'] };
		const a = await cluster.start({ name: 'a', ...peer });
		const b = await cluster.start({ name: 'b', ...peer });
		const excluded = await cluster.start({ name: 'excluded' });
		await cluster.until(() => excluded.status.counters.probes > 20);
		expect([excluded, a, b].map(names)).toEqual(['a b excluded', 'a b', 'a b']);
		expect(excluded.readiness).toEqual({ ready: false, reasons: ['No member has pinged this node yet.'] });
	}));
