// Events: they add up to the member list, report restarts, and never run in the async context of a caller.

import { AsyncLocalStorage } from 'node:async_hooks';
import type { Member } from '../../../src/mesh/index.ts';
import type { Area, Instance, NodeWorld } from '../world.ts';

export function events(world: NodeWorld): Area {
	/** For each observer, the names in its `restart` events since the last recovery. */
	const reported = new Map<Instance, Set<string>>();
	let atLastRecovery: readonly Instance[] = [];
	return {
		started(instance) {
			const { id, mesh } = instance;
			const folded = new Map(mesh.members.map((member) => [member.name, member]));
			mesh.on('join', (member) => folded.set(member.name, member));
			for (const type of ['suspect', 'alive', 'update'] as const)
				mesh.on(type, (member: Member) => folded.has(member.name) && folded.set(member.name, member));
			for (const type of ['dead', 'leave'] as const) mesh.on(type, ({ name }) => folded.delete(name));
			const counts = new Map<string, number>();
			reported.set(instance, new Set());
			mesh.on('event', (event) => {
				if (event.type !== 'restart') return;
				const { name } = event.member;
				reported.get(instance)?.add(name);
				counts.set(name, (counts.get(name) ?? 0) + 1);
				const restarts = world.instances.filter((each) => each.name === name).length - 1;
				world.check(
					'no-false-restart',
					counts.get(name)! <= restarts,
					`${id} saw more than ${restarts} restarts of ${name}`,
				);
			});
			return world.repeat(instance, 1_000, () => {
				const [actual, expected] = [listText([...folded.values()]), listText(mesh.members)];
				world.check('events-match-members', actual === expected, `${id} has ${expected}, its events give ${actual}`);
			});
		},
		async recovered() {
			const current = world.running.filter(({ mesh }) => mesh.self.own);
			const observers = current.filter((each) => atLastRecovery.includes(each));
			const restarted = current.filter((each) => atLastRecovery.some((old) => old.name === each.name && old !== each));
			for (const observer of observers) {
				for (const { name } of restarted)
					await world.eventually(
						'restart-is-reported',
						5_000,
						() => !reported.get(observer)?.has(name) && `${observer.id} missed that of ${name}`,
					);
			}
			for (const names of reported.values()) names.clear();
			atLastRecovery = current;
		},
		scenes: { callInContext: () => callInContext(world), restartWithinOneSecond: () => restartWithinOneSecond(world) },
	};
}

function listText(members: readonly Member[]): string {
	return members
		.map(({ name, state, address, tags }) => `${name} ${state} ${address.host} ${tags.load}`)
		.sort()
		.join();
}

async function callInContext(world: NodeWorld): Promise<void> {
	const storage = new AsyncLocalStorage<string>();
	const { id, mesh } = world.pick(world.running);
	const stores: unknown[] = [];
	const record = (): void => void stores.push(storage.getStore());
	const stops = [mesh.on('update', record), mesh.subscribe('context', record), mesh.handle('context', record)];
	await storage.run('caller', async () => {
		await mesh
			.setTags({ ...mesh.self.tags, load: 'high' })
			.catch((error) => world.check('tags-round-trip', false, `${error}`));
		await Promise.all([mesh.publish('context'), mesh.request(mesh.name, 'context')]);
	});
	// An enabled storage slows down all promises.
	storage.disable();
	for (const stop of stops) stop();
	world.check(
		'context-is-isolated',
		stores.length >= 3 && !stores.includes('caller'),
		`listeners of ${id} saw ${stores}`,
	);
}

/** Both processes start with the same incarnation, address and tags. */
async function restartWithinOneSecond(world: NodeWorld): Promise<void> {
	const { cluster } = world;
	if (world.shares.extensions < 1) return;
	await cluster.sleep(1_000 - (cluster.now % 1_000));
	const others = world.running;
	const { name } = await world.add({ stateDir: undefined });
	await cluster.sleep(100 + world.below(800));
	const unaware = new Set(others.filter(({ mesh }) => mesh.member(name)));
	for (const each of unaware) each.mesh.on('event', ({ type }) => type === 'restart' && unaware.delete(each));
	await cluster.restart(name);
	await world.eventually(
		'restart-is-reported',
		5_000,
		() => unaware.size > 0 && `${unaware.size} missed that of ${name}`,
	);
}
