// The EventDelegate of a running node: order of callbacks, re-entrancy and errors.

import { expect, it } from 'vitest';
import type { EventDelegate, Mesh } from '../../src/mesh/index.ts';
import { createHashRing } from '../../src/ring/index.ts';
import { runCluster } from '../../src/testing/index.ts';
import { at, log, names } from '../support/mesh-views.ts';
import { converged, startNodes } from '../support/simulated.ts';

const KEYS = Array.from({ length: 200 }, (_, i) => `user:${i}`);

it('a ring that follows the delegate moves keys when a member dies, and back when it returns', () =>
	runCluster({}, async (cluster) => {
		const ring = createHashRing();
		const calls: string[] = [];
		const a = await cluster.start({
			name: 'a',
			events: {
				notifyJoin(member) {
					calls.push(`join ${member.name}`);
					ring.add(member.name);
				},
				notifyLeave(member) {
					calls.push(`leave ${member.name}`);
					ring.remove(member.name);
				},
			},
		});
		const b = await cluster.start({ name: 'b' });
		await converged(cluster);
		const key = KEYS.find((each) => a.ring.owner(each) === 'b') as string;
		expect(ring.owner(key)).toBe('b');
		await b.close();
		await cluster.until(() => a.member('b')?.state === 'dead');
		expect(ring.owner(key)).toBe('a');
		expect(a.ring.owner(key)).toBe('a');
		await cluster.restart('b');
		await converged(cluster);
		expect(ring.owner(key)).toBe('b');
		expect(ring.fingerprint).toBe(a.ring.fingerprint);
		await a.leave();
		expect(calls).toEqual(['join a', 'join b', 'leave b', 'join b', 'leave a']);
		// A leaving node removes itself from the ring first.
		expect(a.ring.has('a')).toBe(false);
	}));

it('a delegate can set tags and leave from a callback', () =>
	runCluster({}, async (cluster) => {
		const seen: string[] = [];
		const calls: Promise<unknown>[] = [];
		let mesh: Mesh | undefined;
		const a = await cluster.start({
			name: 'a',
			events: {
				notifyJoin(member) {
					if (!mesh) return;
					seen.push(
						`${member.name} of ${names(mesh)}, owner ${mesh.ring.owner('key') !== undefined}, ${mesh.member(member.name)?.state}`,
					);
					expect(mesh.status.members.length).toBe(mesh.members.length);
					calls.push(mesh.setTags({ seen: member.name }), mesh.leave());
				},
			},
		});
		mesh = a;
		const events = log(a);
		const b = await cluster.start({ name: 'b' });
		await cluster.until(() => b.member('a')?.state === 'left');
		await Promise.all(calls);
		expect(seen).toEqual(['b of a b, owner true, alive']);
		expect(events.map((event) => event.seq)).toEqual(events.map((event) => event.seq).toSorted((x, y) => x - y));
		expect(a.self.tags.seen).toBe('b');
	}));

it('reports joins, updates and leaves in order, after the view has been updated', () =>
	runCluster({}, async (cluster) => {
		const calls: string[] = [];
		const record = (what: string): NonNullable<EventDelegate['notifyJoin']> => {
			return ({ name, state }) => calls.push(`${what} ${name}: ${state}, ${mesh?.member(name)?.state}`);
		};
		let mesh: Mesh | undefined;
		const a = await cluster.start({
			name: 'a',
			events: { notifyJoin: record('join'), notifyLeave: record('leave'), notifyUpdate: record('update') },
		});
		mesh = a;
		calls.length = 0;
		for (let round = 0; round < 3; round++) {
			const b = await cluster.start({ name: 'b' });
			await converged(cluster);
			await b.setTags({ round: String(round) });
			await cluster.until(() => a.member('b')?.tags.round === String(round));
			await b.leave();
			await cluster.until(() => a.member('b')?.state === 'left');
		}
		const transitions = calls.filter((line) => !line.startsWith('update'));
		expect(transitions).toEqual([1, 2, 3].flatMap(() => ['join b: alive, alive', 'leave b: left, left']));
		const updates = calls
			.map((line, i) => ({ line, before: calls[i - 1] }))
			.filter(({ line }) => line.startsWith('update'));
		expect(updates.length).toBeGreaterThanOrEqual(3);
		for (const { before } of updates) expect(before).not.toBe('leave b: left, left');
	}));

it('a delegate can read and change the mesh from a callback', () =>
	runCluster({}, async (cluster) => {
		const done: Promise<unknown>[] = [];
		let mesh: Mesh | undefined;
		const readMesh = (): void => {
			if (!mesh) return;
			const found = mesh.members.find(({ address }) => address.host === mesh?.address.host);
			expect(found).toEqual(mesh.self);
			expect(mesh.ring.owner('key')).toBeDefined();
			expect(mesh.status.members).toContainEqual(mesh.self);
		};
		const a = await cluster.start({
			name: 'a',
			events: {
				notifyJoin({ name }) {
					readMesh();
					if (mesh && name !== 'a')
						done.push(
							mesh.setTags({ greets: name }),
							mesh.join([at(mesh)]).catch(() => 'own address'),
						);
				},
				notifyUpdate: readMesh,
				notifyLeave: readMesh,
			},
		});
		mesh = a;
		const b = await cluster.start({ name: 'b' });
		await cluster.until(() => b.member('a')?.tags.greets === 'b');
		expect(await Promise.all(done)).toEqual([undefined, 'own address']);
		await b.leave();
		await cluster.until(() => a.member('b')?.state === 'left');
	}));

it('a delegate or listener that throws does not stop the node', async () => {
	const codes = new Set<string>();
	const fail = (): never => {
		throw new Error('broken');
	};
	await runCluster({ onWarning: ({ code }) => codes.add(code) }, async (cluster) => {
		await cluster.start({ name: 'a', events: { notifyJoin: fail } }, (mesh) => mesh.on('event', fail));
		await startNodes(cluster, ['b']);
	});
	expect([...codes]).toEqual(['MESH_LISTENER_FAILED']);
});
