// Which members get a request by key, whose reply counts, and in which order calls are repeated.

import { describe, expect, it, vi } from 'vitest';
import { runCluster } from '../../src/testing/index.ts';
import { beginLeave, errorOf, KEY, type KeyOwners, never, PATIENT, withOwners } from '../support/key-owners.ts';

const CLUSTERS = [
	['with TCP', {}],
	['without TCP', { streams: false }],
	['in a Serf cluster', { compat: 'serf' }],
] as const;

/** Lets the fault strike the member of each run at its start. */
function strikeEachRun({ cluster, caller, route }: KeyOwners, strike: (name: string) => unknown): void {
	for (const name of route) {
		cluster.node(name).handle('bad', () => {
			strike(name);
			return cluster.sleep(1).then(() => name);
		});
	}
	caller.handle('bad', never);
}

function untilSuspect({ cluster, caller }: KeyOwners, name: string): Promise<unknown> {
	return cluster.until(() => caller.member(name)?.state === 'suspect');
}

describe.each(CLUSTERS)('%s', (_, options) => {
	describe.each([{}, PATIENT])('and the options %j', (limits) => {
		it.each(['kill', 'vanish', 'pause'] as const)('a request that causes a %s reaches two members', (fault) =>
			withOwners({ size: 6, options }, async (service) => {
				const { cluster, caller, route } = service;
				const struck: string[] = [];
				strikeEachRun(service, (name) => struck.push(name) && cluster[fault](name));
				const error = await errorOf(caller.requestByKey(KEY, 'bad', '', limits));
				await cluster.sleep(10_000);
				expect(struck).toEqual(route.slice(0, 2));
				expect(error).toMatchObject({ code: 'MESH_NO_ANSWER', member: route[1] });
				expect(error.message).toContain(
					`both ${route[0]} and ${route[1]} failed to reply to "bad"; the request's data`,
				);
			}),
		);
	});

	it.each([1_000, 4_000])('a handler that blocks for %i ms gets its reply through at once', (blockMs) =>
		withOwners({ options }, async (service) => {
			const { cluster, caller, route } = service;
			const struck: string[] = [];
			strikeEachRun(service, async (name) => {
				struck.push(name);
				cluster.pause(name);
				await cluster.sleep(blockMs);
				cluster.resume(name);
			});
			const startedAt = cluster.now;
			expect((await caller.requestByKey(KEY, 'bad')).from).toBe(route[0]);
			expect(cluster.now - startedAt).toBeLessThan(blockMs + 100);
			await cluster.sleep(10_000);
			expect(struck).toEqual(route.slice(0, 2));
		}),
	);

	it('lost successors do not count', () =>
		withOwners({ size: 5, options }, async ({ cluster, caller, route, runs }) => {
			for (const name of route.slice(0, 4)) cluster.vanish(name);
			await caller.requestByKey(KEY, 'get');
			expect(runs).toEqual([route[4]]);
		}));
});

// The packets of a Serf cluster arrive in any order.
describe.each(CLUSTERS.slice(0, 2))('%s', (_, options) => {
	it.each(['vanish', 'pause', 'kill', 'restart'] as const)('calls are repeated in their order after %s', (fault) =>
		withOwners({ options, workMs: 9_000 }, async ({ cluster, caller, route, startOwner }) => {
			const order: number[] = [];
			const serve = (name: string): unknown =>
				cluster.node(name).handle('set', (message) => order.push(message.json()));
			cluster.node(route[0]).handle('set', never);
			serve(route[1]);
			const calls: Promise<unknown>[] = [];
			// Calls that end in between shuffle the node's lists, and 300 need more than one turn.
			for (let version = 0; version < 300; version++) {
				calls.push(caller.requestByKey(KEY, 'set', version, PATIENT));
				void errorOf(caller.requestByKey(KEY, 'get', '', { timeoutMs: 1 }));
			}
			await cluster.sleep(100);
			if (fault === 'restart') {
				cluster.kill(route[0]);
				await startOwner(route[0]).then(() => serve(route[0]));
			} else cluster[fault](route[0]);
			await Promise.all(calls);
			expect(order).toEqual(calls.map((_, version) => version));
		}),
	);
});

describe('the limit of two members', () => {
	it('counts an owner once, however often it restarts', () =>
		withOwners({ workMs: 3_000 }, async ({ cluster, caller, route, runs }) => {
			const reply = caller.requestByKey(KEY, 'get', '', PATIENT);
			for (const run of [1, 2, 3]) {
				await cluster.until(() => runs.length === run);
				await cluster.sleep(1_500);
				await (run < 3 ? cluster.restart(route[0]) : cluster.kill(route[0]));
			}
			await reply;
			expect(runs).toEqual([route[0], route[0], route[0], route[1]]);
		}));

	it.each([0, 1])('does not count member %i of the route if it refuses because it is leaving', (leaver) =>
		withOwners({}, async (service) => {
			const { cluster, caller, route, runs } = service;
			await beginLeave(service, route[leaver]!);
			const reply = caller.requestByKey(KEY, 'get');
			cluster.kill(await cluster.until(() => runs[0]));
			expect((await reply).from).toBe(route[2]);
		}),
	);

	it('does not count members that leave while the request is on its way', () =>
		withOwners({}, async ({ cluster, caller, route, runs }) => {
			cluster.link('caller', route, { delayMs: 20 });
			void cluster.node(route[0]).leave();
			await cluster.sleep(10);
			const reply = caller.requestByKey(KEY, 'get');
			await cluster.until(() => caller.route(KEY)[0].name === route[1]);
			// The successor has answered by now, but the caller has not sent it the request yet.
			await cluster.sleep(30);
			void cluster.node(route[1]).leave();
			await reply;
			expect(runs).toEqual([route[2]]);
		}));

	it('counts members that leave because of the request', () =>
		withOwners({}, async ({ cluster, caller, route }) => {
			for (const name of route) {
				cluster.node(name).handle('bad', () => {
					void cluster.node(name).leave();
					return never();
				});
			}
			const { message } = await errorOf(caller.requestByKey(KEY, 'bad', '', PATIENT));
			expect(message).toContain(`both ${route[0]} and ${route[1]} failed`);
		}));

	it('does not count a lost successor of a member that has refused', () =>
		withOwners({}, async (service) => {
			const { cluster, caller, route, runs } = service;
			await beginLeave(service, route[0]);
			cluster.vanish(route[1]);
			const reply = caller.requestByKey(KEY, 'get');
			cluster.kill(await cluster.until(() => runs[0]));
			expect((await reply).from).toBe(route[3]);
		}));

	it('withholds the request from a successor that answers only after it was passed over', () =>
		withOwners({ workMs: 2_000 }, async (service) => {
			const { cluster, caller, route, runs } = service;
			cluster.kill(route[0]);
			const reply = caller.requestByKey(KEY, 'get');
			await untilSuspect(service, route[0]);
			cluster.pause(route[1]);
			await cluster.until(() => runs.length === 1);
			cluster.resume(route[1]);
			await reply;
			expect(runs).toEqual([route[2]]);
		}));

	it('is not blamed for a timeout while the second member is healthy', () =>
		withOwners({ workMs: 9_000 }, async ({ cluster, caller, route }) => {
			cluster.vanish(route[0]);
			const { message } = await errorOf(caller.requestByKey(KEY, 'get'));
			expect(message).toBe(`${route[1]} did not reply to "get" in time`);
		}));
});

describe('the first member, while it is only suspect,', () => {
	it('can reply after the second one has died', () =>
		withOwners({ options: { suspicionTimeoutMs: 30_000 }, workMs: 3_000 }, async (service) => {
			const { cluster, caller, route, runs } = service;
			const reply = caller.requestByKey(KEY, 'get', '', PATIENT);
			cluster.pause(await cluster.until(() => runs[0]));
			await cluster.restart(await cluster.until(() => runs[1]));
			await cluster.sleep(3_000);
			cluster.resume(route[0]);
			expect([(await reply).from, runs]).toEqual([route[0], route.slice(0, 2)]);
		}));

	it('does not get the request again if it refutes, and its successor is lost', () =>
		withOwners({ workMs: 3_000 }, async (service) => {
			const { cluster, caller, route, runs } = service;
			const reply = caller.requestByKey(KEY, 'get');
			cluster.pause(await cluster.until(() => runs[0]));
			await untilSuspect(service, route[0]);
			cluster.vanish(route[1]);
			cluster.resume(route[0]);
			expect([(await reply).from, runs]).toEqual([route[0], [route[0]]]);
		}));

	it('does not end the call with an error while the second one works', () =>
		withOwners({}, async ({ cluster, caller, route }) => {
			cluster.node(route[0]).handle('set', () => Promise.reject(new Error('the connection has timed out')));
			cluster.node(route[1]).handle('set', () => cluster.sleep(2_000));
			cluster.pause(route[0]);
			const reply = caller.requestByKey(KEY, 'set');
			await cluster.sleep(1_500);
			cluster.resume(route[0]);
			expect((await reply).from).toBe(route[1]);
		}));

	it('ends the call with its error if the second one fails', () =>
		withOwners({}, async ({ cluster, caller, route }) => {
			cluster.node(route[0]).handle('set', () => Promise.reject(new Error('no such user')));
			cluster.node(route[1]).handle('set', never);
			cluster.pause(route[0]);
			const error = errorOf(caller.requestByKey(KEY, 'set'));
			await cluster.sleep(1_500);
			cluster.resume(route[0]);
			await cluster.sleep(100);
			cluster.kill(route[1]);
			expect(await error).toMatchObject({ code: 'MESH_HANDLER_FAILED', message: 'no such user', member: route[0] });
		}));

	it.each([
		['reply', () => 'stored', 'stored'],
		['own error', () => Promise.reject(new Error('the card is declined')), 'the card is declined'],
	])('ends the call with its %s after an error of the second one', (_, handler, expected) =>
		withOwners({}, async ({ cluster, caller, route }) => {
			const second = vi.fn(() => Promise.reject(new Error('duplicate key')));
			cluster.node(route[0]).handle('set', handler);
			cluster.node(route[1]).handle('set', second);
			cluster.pause(route[0]);
			const result = caller.requestByKey(KEY, 'set').then(
				(reply) => [reply.from, reply.text()],
				({ member, message }) => [member, message],
			);
			await cluster.sleep(1_500);
			cluster.resume(route[0]);
			expect([await result, second.mock.calls.length]).toEqual([[route[0], expected], 1]);
		}),
	);

	it('causes no further attempt if it refuses after an error of the second one', () =>
		withOwners({}, async (service) => {
			const { cluster, caller, route } = service;
			const second = vi.fn(() => Promise.reject(new Error('no such user')));
			cluster.node(route[0]).handle('set', never);
			cluster.node(route[1]).handle('set', second);
			await beginLeave(service, route[0]);
			cluster.pause(route[0]);
			const error = errorOf(caller.requestByKey(KEY, 'set'));
			await cluster.sleep(1_500);
			cluster.resume(route[0]);
			expect([(await error).message, second.mock.calls.length]).toEqual(['no such user', 1]);
		}));

	it.each([
		[2_000, 2_000],
		[PATIENT.timeoutMs, 6_000],
	])('delays the error of the second one, with the timeout %i, by at most %i ms', (timeoutMs, limitMs) =>
		withOwners({}, async ({ cluster, caller, route }) => {
			cluster.node(route[1]).handle('set', () => Promise.reject(new Error('no such user')));
			cluster.vanish(route[0]);
			const startedAt = cluster.now;
			const error = await errorOf(caller.requestByKey(KEY, 'set', '', { timeoutMs }));
			expect([error.message, error.member]).toEqual(['no such user', route[1]]);
			expect(cluster.now - startedAt).toBeLessThan(limitMs + 10);
		}),
	);

	it('takes no room from the repetitions in a Serf cluster', () =>
		withOwners({ options: { compat: 'serf' } }, async ({ cluster, caller, route }) => {
			for (const name of route.slice(0, 2)) {
				cluster.vanish(name);
				await Promise.all(Array.from({ length: 1_000 }, () => caller.requestByKey(KEY, 'get')));
			}
			expect((await caller.requestByKey(KEY, 'get')).from).toBe(route[2]);
		}));

	it('answers if all owners are busy, and are suspected again and again', () =>
		withOwners({ size: 6 }, async ({ cluster, caller, route, attempts }) => {
			for (const name of route) cluster.busy(name, { turnMs: 1_000 });
			const calls: Promise<unknown>[] = [];
			for (let key = 0; key < 400; key++, await cluster.sleep(20)) calls.push(caller.requestByKey(key, 'get'));
			await Promise.all(calls);
			expect(attempts()).toBeGreaterThan(400);
		}));
});

describe('the wait for a successor', () => {
	it('takes the detour around a cut path', () =>
		withOwners({}, async ({ cluster, caller, route }) => {
			cluster.link('caller', route[1], { loss: 1, tcp: false });
			await cluster.sleep(10_000);
			cluster.kill(route[0]);
			expect((await caller.requestByKey(KEY, 'get')).from).toBe(route[1]);
		}));

	it('costs one round trip on a link', () =>
		withOwners({ workMs: 0 }, async (service) => {
			const { cluster, caller, route } = service;
			await caller.request(route[1], 'get', new Uint8Array(100_000));
			cluster.vanish(route[0]);
			const reply = caller.requestByKey(KEY, 'get');
			await untilSuspect(service, route[0]);
			const noticedAt = cluster.now;
			await reply;
			expect(cluster.now - noticedAt).toBeLessThan(10);
		}));

	it('does not make earlier requests to a paused member expire', () =>
		withOwners({ options: { suspicionTimeoutMs: 30_000 } }, async ({ cluster, caller, route }) => {
			cluster.kill(route[0]);
			const byKey = caller.requestByKey(KEY, 'get');
			cluster.pause(route[1]);
			const plain = caller.request(route[1], 'get', '', PATIENT);
			await byKey;
			await cluster.sleep(7_000);
			cluster.resume(route[1]);
			expect((await plain).from).toBe(route[1]);
		}));

	it.each([1, 2, 3, 4])('finds a process that a plain memberlist seed has not named, with the seed %i', (seed) =>
		runCluster({ seed }, async (cluster) => {
			await cluster.start({ name: 'seed', weight: 0, extensions: false });
			for (let i = 0; i < 12; i++) await cluster.start({ name: `s${i}` }, (mesh) => mesh.handle('get', () => 'value'));
			await cluster.sleep(8_000);
			const caller = await cluster.start({ name: 'caller', weight: 0, seeds: ['seed'] });
			await cluster.until(() => caller.members.length === 14);
			const [owner, successor] = caller.route(KEY, 2);
			cluster.kill(owner.name);
			expect((await caller.requestByKey(KEY, 'get')).from).toBe(successor!.name);
		}),
	);
});
