// A handler that forwards the keys that it does not own, while its member leaves without a drain.

import { describe, expect, it } from 'vitest';
import type { Mesh } from '../../src/mesh/index.ts';
import { beginLeave, errorOf, KEY, type KeyOwners, type Setting, withOwners } from '../support/key-owners.ts';

const forwarding: Setting['handler'] = async (_, mesh) =>
	mesh.owns(KEY) ? mesh.name : (await mesh.requestByKey(KEY, 'get')).text();

/** Calls `leave` on a member, by default the owner of the key, while a request keeps it busy for 2 s. */
async function leaveSlowly({ cluster, caller, route }: KeyOwners, name = route[0]): Promise<Mesh> {
	const owner = cluster.node(name);
	owner.handle('export', () => cluster.sleep(2_000));
	void caller.request(owner.name, 'export');
	await cluster.sleep(50);
	void owner.leave();
	return owner;
}

describe.each([{}, { compat: 'serf' }] as const)('with the options %j', (options) => {
	it('a forwarded request is served by the successor before the leave has ended', () =>
		withOwners({ options, handler: forwarding }, async (service) => {
			const { cluster, caller, route, runs } = service;
			cluster.link(route, route, { delayMs: 1 });
			await leaveSlowly(service);
			const reply = await caller.requestByKey(KEY, 'get');
			expect([reply.text(), caller.member(route[0])?.state]).toEqual([route[1], 'alive']);
			expect(runs.length).toBeLessThan(30);
		}));

	it('the job of the leaving member does not overlap with that of its successor', () =>
		withOwners({ options, handler: forwarding }, async (service) => {
			const { cluster, caller, route } = service;
			cluster.link(route, route, { delayMs: 5 });
			const steps: string[] = [];
			for (const name of route)
				cluster.node(name).own(KEY, async (signal) => {
					steps.push(`${name} starts`);
					await new Promise((resolve) => signal.addEventListener('abort', resolve));
					await cluster.sleep(1_800);
					steps.push(`${name} ends`);
				});
			await cluster.sleep(10_000);
			await leaveSlowly(service);
			await caller.requestByKey(KEY, 'get');
			await cluster.sleep(10_000);
			expect(steps).toEqual([`${route[0]} starts`, `${route[0]} ends`, `${route[1]} starts`]);
		}));
});

it('a forwarded request is served by the successor while the owner rejects requests', () =>
	withOwners({ handler: forwarding }, async (service) => {
		const { cluster, caller, route, runs } = service;
		cluster.link(route, route, { delayMs: 1 });
		await beginLeave(service, route[0]);
		const reply = await caller.requestByKey(KEY, 'get');
		expect([reply.text(), caller.member(route[0])?.state]).toEqual([route[1], 'alive']);
		expect(runs.length).toBeLessThan(30);
	}));

it.each([1, 3])('a forwarded request fails at once if all %i owners leave', (size) =>
	withOwners({ size, handler: forwarding }, async (service) => {
		const { cluster, caller, route } = service;
		for (const name of route) await leaveSlowly(service, name);
		const startedAt = cluster.now;
		expect((await errorOf(caller.requestByKey(KEY, 'get'))).code).toBe('MESH_HANDLER_FAILED');
		expect(cluster.now - startedAt).toBeLessThan(200);
	}),
);

describe('a leaving member keeps its keys', () => {
	it('if it rejects different requests of another owner, or those of a caller without keys', () =>
		withOwners({}, async (service) => {
			const { cluster, caller, route } = service;
			await beginLeave(service, route[0]);
			for (const data of 'ab') await errorOf(cluster.node(route[1]).request(route[0], 'get', data));
			for (const data of 'aa') await errorOf(caller.request(route[0], 'get', data));
			expect(cluster.node(route[0]).ring.owner(KEY)).toBe(route[0]);
		}));

	it('if its calls for them do not come back', () =>
		withOwners({}, async (service) => {
			const owner = await leaveSlowly(service);
			for (let i = 0; i < 2; i++) await owner.requestByKey(KEY, 'get');
			expect(owner.ring.owner(KEY)).toBe(owner.name);
		}));

	it('if it calls twice at once for the key of another member', () =>
		withOwners({}, async (service) => {
			const owner = await leaveSlowly(service);
			const key = Array.from({ length: 50 }, (_, i) => i).find((each) => owner.ring.owner(each) !== owner.name)!;
			await Promise.all([owner.requestByKey(key, 'get'), owner.requestByKey(key, 'get')]);
			expect(owner.ring.owner(KEY)).toBe(owner.name);
		}));

	it('if it is the last owner, and so serves its own calls', () =>
		withOwners({ size: 1 }, async (service) => {
			const owner = await leaveSlowly(service);
			const stores = owner.group({ role: 'store' });
			const replies = await Promise.all([1, 2, 3].map(() => stores.requestByKey(KEY, 'get')));
			expect([...replies.map(({ from }) => from), stores.ring.owner(KEY)]).toEqual(['s0', 's0', 's0', 's0']);
		}));
});
