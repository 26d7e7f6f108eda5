// After each kind of failure, all interfaces of a node show the same members and routes.

import { afterEach, expect, it } from 'vitest';
import { createHandler } from '../../src/exports/http.ts';
import type { Member, Mesh } from '../../src/mesh/index.ts';
import type { RoutesDocument } from '../../src/serve/actions/routes.ts';
import { createMetrics } from '../../src/serve/metrics/index.ts';
import type { EventPage, MemberObject } from '../../src/status/index.ts';
import { isLive, type MemberState, STATE_NAMES } from '../../src/swim/index.ts';
import { runCluster, type TestCluster } from '../../src/testing/index.ts';
import { callFlight, closeAll, serveFlight } from '../support/flight-server.ts';

const NAMES = Array.from({ length: 10 }, (_, i) => `n${i}`);
const [NEAR, FAR] = [NAMES.slice(0, 3), NAMES.slice(3)];
const KEYS = Array.from({ length: 40 }, (_, i) => `key${i}`);
const COUNT = 3;
const LISTENERS = { join: 'alive', alive: 'alive', suspect: 'suspect', dead: 'dead', leave: 'left' } as const;

type Fault = (cluster: TestCluster) => unknown;

const crash: Fault = (cluster) => cluster.kill('n9');
const hostLoss: Fault = (cluster) => cluster.vanish('n9');
const massLoss: Fault = (cluster) => FAR.map((name) => cluster.vanish(name));
const partition: Fault = (cluster) => cluster.partition(NEAR, FAR);

function partitionFor(ms: number): Fault {
	return async (cluster) => {
		partition(cluster);
		await cluster.sleep(ms);
		cluster.heal();
	};
}

/** Simulated time stops at the end of a run, so that real servers can then read one and the same moment of n0. */
function observe(fault: Fault, afterMs: number) {
	const listened: Record<string, string> = { n0: 'alive' };
	const owners = new Set<string>();
	const delegate = {
		notifyJoin: ({ name }: Member) => void owners.add(name),
		notifyLeave: ({ name }: Member) => void owners.delete(name),
	};
	return runCluster({ seed: 1 }, async (cluster) => {
		const mesh = await cluster.start({ name: 'n0', tags: { zone: '0' }, events: delegate });
		for (const event of Object.keys(LISTENERS) as (keyof typeof LISTENERS)[])
			mesh.on(event, ({ name }) => Object.assign(listened, { [name]: LISTENERS[event] }));
		for (const [i, name] of NAMES.slice(1).entries()) await cluster.start({ name, tags: { zone: `${i % 3}` } });
		await cluster.sleep(5_000);
		await fault(cluster);
		await cluster.sleep(afterMs);
		return { mesh, listened, owners };
	});
}

async function get<Document>(mesh: Mesh, path: string): Promise<Document> {
	const response = await createHandler(mesh).fetch(new Request(`http://localhost/api/v1/${path}`));
	return (await response.json()) as Document;
}

const statesOf = (members: readonly MemberObject[]) =>
	Object.fromEntries(members.map(({ ID, Status }) => [ID, STATE_NAMES[Status]]));
const targetsOf = ({ routes }: RoutesDocument) => routes.map(({ members }) => members.map(({ ID }) => ID));

afterEach(closeAll);

it.each<[string, number, Fault, readonly string[], MemberState]>([
	['a crash', 1_000, crash, ['n9'], 'dead'],
	['the loss of a host', 3_000, hostLoss, ['n9'], 'suspect'],
	['the loss of a host', 12_000, hostLoss, ['n9'], 'dead'],
	['a mass loss', 3_000, massLoss, FAR, 'suspect'],
	['a mass loss', 20_000, massLoss, FAR, 'dead'],
	['a partition', 3_000, partition, FAR, 'suspect'],
	['the end of a short partition', 5_000, partitionFor(3_000), FAR, 'alive'],
	['the end of a long partition', 10_000, partitionFor(25_000), FAR, 'alive'],
])('all interfaces agree on %s, after %i ms', async (_, afterMs, fault, affected, state) => {
	const { mesh, listened, owners } = await observe(fault, afterMs);
	const server = await serveFlight({ source: mesh.status, ready: () => mesh.readiness });
	const states = Object.fromEntries(NAMES.map((name) => [name, affected.includes(name) ? state : 'alive'] as const));
	const live = NAMES.filter((name) => isLive({ state: states[name]! }));

	expect(mesh.members.map((each) => [each.name, each.state])).toEqual(live.map((name) => [name, states[name]]));
	expect(listened, 'listeners').toEqual(states);
	expect([...owners].sort(), 'EventDelegate').toEqual(live);
	const { events } = (await callFlight(server, 'MeshEvents')) as EventPage;
	const changes = events.filter(({ type }) => type === 'state').map(({ member, to }) => [member, to]);
	expect(Object.fromEntries(changes), 'MeshEvents').toEqual(states);
	expect(statesOf((await callFlight(server, 'MeshStatus')) as MemberObject[]), 'MeshStatus').toEqual(states);
	for (const path of ['members', 'status'])
		expect(statesOf((await get<{ members: MemberObject[] }>(mesh, path)).members), path).toEqual(states);
	const page = createMetrics(mesh.status).page();
	for (const each of STATE_NAMES)
		expect(page).toContain(
			`\ngossip_members{state="${each}"} ${NAMES.filter((name) => states[name] === each).length}\n`,
		);

	const aliveFirst = (names: string[]): string[] =>
		names.toSorted((a, b) => Number(states[a] !== 'alive') - Number(states[b] !== 'alive'));
	for (const spread of [undefined, 'zone']) {
		const group = spread ? mesh.group({}, { spread }) : mesh;
		const query = `count=${COUNT}&key=${KEYS.join('&key=')}${spread ? `&spread=${spread}` : ''}`;
		for (const [method, action, candidates] of [
			['route', 'MeshRoute', NAMES.length],
			['replicas', 'MeshReplicas', COUNT],
		] as const) {
			const expected = KEYS.map((key) => aliveFirst(group.ring.owners(key, candidates)).slice(0, COUNT));
			expect(KEYS.map((key) => group[method](key, COUNT).map(({ name }) => name))).toEqual(expected);
			expect(targetsOf(await get(mesh, `${method}?${query}`)), `GET ${method}`).toEqual(expected);
			const response = await callFlight(server, action, { keys: KEYS, count: COUNT, spread });
			expect(targetsOf(response as RoutesDocument), action).toEqual(expected);
		}
	}
});
