// Real serf agents and our nodes in one cluster: each sees the other join, change, stall, crash and leave.

import { randomBytes } from 'node:crypto';
import { expect, it, vi } from 'vitest';
import { createNodeTransport, type Transport } from '../../src/net/index.ts';
import type { NetworkInput } from '../../src/swim/index.ts';
import { start } from '../support/mesh.ts';
import { until } from '../support/until.ts';
import { MeshProcess } from './support/mesh-process.ts';
import { describeWith } from './support/programs.ts';
import { PROPAGATION_MS, QUIET_MS, staysFor } from './support/quiet.ts';
import { SerfAgent, type SerfMember } from './support/serf-agent.ts';
import { describeWithSerfs } from './support/serf-versions.ts';

const TAGS = { role: 'cache', zone: 'b' };

const startMesh = (options: { name?: string; seeds?: readonly string[]; port?: number } = {}): Promise<MeshProcess> =>
	MeshProcess.start({
		name: 'mesh-1',
		compat: 'serf',
		tags: TAGS,
		grpcAddress: '0.0.0.0:3000',
		metaAddress: '0.0.0.0:3001',
		...options,
	});

/** The expected `serf members` entry for a node from `startMesh`. */
const shown = (mesh: MeshProcess): SerfMember => ({
	name: mesh.name,
	addr: mesh.address,
	tags: { ...TAGS, lb: '4', grpc: '127.0.0.1:3000', meta: '127.0.0.1:3001' },
	status: 'alive',
});

/** One agent and one node that know each other. */
async function pair(): Promise<{ serf: SerfAgent; mesh: MeshProcess }> {
	const serf = await SerfAgent.start({ name: 'serf-1', tags: { role: 'web' } });
	const mesh = await startMesh({ seeds: [serf.address] });
	await serf.willShow('mesh-1', shown(mesh));
	await mesh.willShow('serf-1', { state: 'alive' });
	return { serf, mesh };
}

type Deliver = (input: NetworkInput) => void;

/** A loopback transport whose input passes through `intercept`. */
function intercepting(intercept: (input: NetworkInput, deliver: Deliver) => void): Transport {
	const inner = createNodeTransport({ host: '127.0.0.1', port: 0, streams: true });
	return {
		faults: inner.faults,
		open: (deliver) => inner.open((input) => intercept(input, deliver)),
		close: () => inner.close(),
		perform: (output) => inner.perform(output),
	};
}

const isPacketWith = (input: NetworkInput, text: string): boolean =>
	input.type === 'packet' && Buffer.from(input.bytes).includes(text);

/** Drops incoming packets that contain `text`. */
function dropping(text: string): Transport {
	return intercepting((input, deliver) => {
		if (!isPacketWith(input, text)) deliver(input);
	});
}

/** Delays what arrives on streams until a packet contains `text`. */
function delayingStreams(text: string): Transport {
	const delayed: NetworkInput[] = [];
	let hasArrived = false;
	return intercepting((input, deliver) => {
		if (input.type === 'packet') deliver(input);
		else delayed.push(input);
		hasArrived ||= isPacketWith(input, text);
		if (hasArrived) for (const each of delayed.splice(0)) deliver(each);
	});
}

describeWithSerfs('joining', () => {
	it('our node joins through an agent', async () => {
		const serf = await SerfAgent.start({ name: 'serf-1', tags: { role: 'web' } });
		const mesh = await startMesh();
		const [answer] = await mesh.join(serf.address);
		expect(answer).toMatchObject({ ok: true, via: 'stream' });
		await serf.willShow('mesh-1', shown(mesh));
		await mesh.willShow('serf-1', { state: 'alive', own: false, tags: { role: 'web' } });
		expect(serf.complaints).toEqual([]);
	});

	it('an agent joins through our node', async () => {
		const mesh = await startMesh();
		const serf = await SerfAgent.start({ name: 'serf-1', tags: { role: 'web' } });
		await serf.command('join', mesh.address);
		await serf.willShow('mesh-1', shown(mesh));
		await mesh.willShow('serf-1', { state: 'alive', own: false, tags: { role: 'web' } });
		expect(serf.complaints).toEqual([]);
	});

	it('two agents and two nodes converge when they join through each other', async () => {
		const first = await startMesh({ name: 'mesh-1' });
		const serf1 = await SerfAgent.start({ name: 'serf-1', join: first.address });
		const second = await startMesh({ name: 'mesh-2', seeds: [serf1.address] });
		const serf2 = await SerfAgent.start({ name: 'serf-2', join: second.address });
		const names = ['mesh-1', 'mesh-2', 'serf-1', 'serf-2'];
		for (const name of names) {
			for (const serf of [serf1, serf2]) await serf.willShow(name, { status: 'alive' });
			for (const mesh of [first, second]) await mesh.willShow(name, { state: 'alive', own: name.startsWith('mesh') });
		}
		expect([...serf1.complaints, ...serf2.complaints]).toEqual([]);
	});

	it('an encrypted cluster admits nodes that have the key', async () => {
		const encrypt = randomBytes(32).toString('base64');
		const serf = await SerfAgent.start({ name: 'serf-1', encrypt });
		const mesh = await MeshProcess.start({ name: 'mesh-1', compat: 'serf', keys: [encrypt], seeds: [serf.address] });
		const late = await SerfAgent.start({ name: 'serf-2', encrypt, join: mesh.address });
		for (const agent of [serf, late]) {
			for (const name of ['mesh-1', 'serf-1', 'serf-2']) await agent.willShow(name, { status: 'alive' });
			expect(agent.complaints).toEqual([]);
		}
		await mesh.willShow('serf-2', { state: 'alive' });
	});
});

describeWith('serf', 'a mixed cluster', () => {
	it('causes no line in the log that an agent would not cause', { timeout: QUIET_MS + 60_000 }, async () => {
		const { serf, mesh } = await pair();
		const control = await SerfAgent.start({ name: 'control-1' });
		await SerfAgent.start({ name: 'control-2', join: control.address });
		await staysFor(QUIET_MS, async () => {
			await serf.shows('mesh-1', { status: 'alive' });
			await mesh.shows('serf-1', { state: 'alive' });
		});
		expect(serf.complaints).toEqual([]);
		// Push/pull partners and times are random, so routine lines are always allowed.
		const known = new Set([...control.logKinds, ...ROUTINE]);
		expect([...serf.logKinds].filter((kind) => !known.has(kind))).toEqual([]);
	});

	it('tag changes propagate in both directions', async () => {
		const { serf, mesh } = await pair();
		await mesh.setTags({ role: 'queue' });
		await serf.willShow('mesh-1', {
			tags: { role: 'queue', lb: '4', grpc: '127.0.0.1:3000', meta: '127.0.0.1:3001' },
		});
		await serf.command('tags', '-set', 'role=db');
		await mesh.willShow('serf-1', { tags: { role: 'db' } });
	});

	it('queries reach us by name and by tag, and are acknowledged', async () => {
		const { serf } = await pair();
		const acked = async (...filters: readonly string[]): Promise<boolean> => {
			const answer = await serf.command('query', '-timeout=1s', '-format=json', ...filters, 'uptime');
			return JSON.parse(answer).Acks?.includes('mesh-1') ?? false;
		};
		expect(await acked()).toBe(true);
		expect(await acked('-node=mesh-1')).toBe(true);
		expect(await acked('-tag=role=^c.*e$')).toBe(true);
		expect(await acked('-tag=role=^x')).toBe(false);
		expect(await serf.command('reachability')).toContain('Successfully contacted all live nodes');
	});

	it('force-leave does not remove a live node', async () => {
		const { serf, mesh } = await pair();
		// Serf broadcasts the leave intent only if another member is alive.
		const witness = await SerfAgent.start({ name: 'serf-2', join: serf.address });
		await witness.willShow('mesh-1', { status: 'alive' });
		await serf.command('force-leave', 'mesh-1');
		// When the command returns, the agent has marked the node as leaving.
		for (const agent of [serf, witness]) await agent.willShow('mesh-1', { status: 'alive' });
		await staysFor(2_000, async () => {
			for (const agent of [serf, witness]) await agent.shows('mesh-1', { status: 'alive' });
		});
		await mesh.willShow('serf-1', { state: 'alive' });
	});

	it('a crashed member can be removed from either side', async () => {
		const { serf, mesh } = await pair();
		const [ours, theirs] = [
			await startMesh({ name: 'mesh-2', seeds: [serf.address] }),
			await SerfAgent.start({ name: 'serf-2', join: mesh.address }),
		];
		for (const { name } of [ours, theirs]) await serf.willShow(name, { status: 'alive' });
		for (const { name } of [ours, theirs]) await mesh.willShow(name, { state: 'alive' });
		for (const { process } of [ours, theirs]) process.signal('SIGKILL');
		for (const { name } of [ours, theirs]) {
			await serf.willShow(name, { status: 'failed' });
			await mesh.willShow(name, { state: 'dead' });
		}
		await serf.command('force-leave', 'mesh-2');
		await mesh.willShow('mesh-2', { state: 'left' });
		await mesh.remove('serf-2');
		await serf.willShow('serf-2', { status: 'left' });
	});

	it.each([
		['', false],
		[', at the next push/pull if the broadcast is lost', true],
	])('a member that Serf prunes is reaped by our node too%s', async (_, isMissed) => {
		const serf = await SerfAgent.start({ name: 'serf-1' });
		const options = isMissed ? { transport: dropping('Prune') } : {};
		const mesh = await start('mesh-1', { compat: 'serf', seeds: [serf.address], ...options });
		const crashing = await SerfAgent.start({ name: 'serf-2', join: serf.address });
		await until('mesh-1 sees serf-2', () => mesh.member('serf-2')?.state === 'alive');
		crashing.process.signal('SIGKILL');
		await serf.willShow('serf-2', { status: 'failed' });
		await until('serf-2 is dead', () => mesh.member('serf-2')?.state === 'dead');
		await serf.command('force-leave', '-prune', 'serf-2');
		// Trigger a push/pull instead of waiting for the periodic one.
		if (isMissed) await mesh.join([serf.address]);
		await until('serf-2 is forgotten', () => mesh.member('serf-2') === undefined);
		expect((await serf.members()).map(({ name }) => name).toSorted()).toEqual(['mesh-1', 'serf-1']);
	});

	it.each([
		['beside others', 1],
		['alone', 0],
	])('a Serf agent wins a name conflict against our node, %s', async (_, others) => {
		const serf = await SerfAgent.start({ name: 'serf-1' });
		const peers = await Promise.all(
			Array.from({ length: others }, () => SerfAgent.start({ name: 'serf-2', join: serf.address })),
		);
		for (const peer of peers) await peer.willShow('serf-1', { status: 'alive' });
		const mesh = await startMesh({ name: 'serf-1', seeds: [(peers[0] ?? serf).address] });
		await vi.waitFor(() => expect(mesh.process.output).toMatch(/"type":"conflict".*"lost":true/), PROPAGATION_MS);
		// Serf resolves a name conflict by a vote, and exits without a majority.
		await staysFor(6_000, async () => {
			for (const agent of [serf, ...peers]) await agent.shows('serf-1', { status: 'alive', addr: serf.address });
		});
	});

	it('a lone agent wins a name conflict if its query arrives before its member list', async () => {
		const serf = await SerfAgent.start({ name: 'serf-1', compression: false });
		const transport = delayingStreams('_serf_conflict');
		await start('serf-1', { compat: 'serf', seeds: [serf.address], transport });
		await vi.waitFor(() => expect(serf.process.output).toMatch(/in name conflict resolution/), PROPAGATION_MS);
		expect(serf.process.output).toContain('majority in name conflict resolution');
		await serf.shows('serf-1', { status: 'alive', addr: serf.address });
	});

	it('agents own keys of the ring, except with the tag w=0', async () => {
		const { serf, mesh } = await pair();
		const owners = async (): Promise<readonly (string | undefined)[]> => {
			const all = await Promise.all(Array.from({ length: 50 }, (_, key) => mesh.owner(`key-${key}`)));
			return [...new Set(all)].toSorted();
		};
		expect(await owners()).toEqual(['mesh-1', 'serf-1']);
		await SerfAgent.start({ name: 'serf-2', join: serf.address, tags: { w: '0' } });
		await mesh.willShow('serf-2', { state: 'alive' });
		expect(await owners()).toEqual(['mesh-1', 'serf-1']);
	});

	it('our node votes for the existing Serf agent in a name conflict', async () => {
		const { serf, mesh } = await pair();
		const impostor = await SerfAgent.start({ name: 'serf-1' });
		await impostor.command('join', mesh.address).catch(() => 'refused, as it may well be');
		await impostor.process.exited;
		await serf.willShow('serf-1', { status: 'alive', addr: serf.address });
		await mesh.willShow('serf-1', { state: 'alive' });
	});
});

describeWithSerfs('leaving and failing', () => {
	it('our leave is shown as left', async () => {
		const { serf, mesh } = await pair();
		await mesh.leave();
		await serf.willShow('mesh-1', { status: 'left' });
		expect(serf.complaints).toEqual([]);
	});

	it("an agent's leave is shown as left", async () => {
		const { serf, mesh } = await pair();
		await serf.command('leave');
		await mesh.willShow('serf-1', { state: 'left' });
	});

	it('our crash is shown as failed, and our restart as alive', async () => {
		const { serf, mesh } = await pair();
		const port = Number(mesh.address.split(':')[1]);
		mesh.process.signal('SIGKILL');
		await serf.willShow('mesh-1', { status: 'failed' });
		await startMesh({ port, seeds: [serf.address] });
		await serf.willShow('mesh-1', shown(mesh));
	});

	it('our rejoin after a leave is shown as alive, and a second leave as left', async () => {
		const { serf, mesh } = await pair();
		const port = Number(mesh.address.split(':')[1]);
		await mesh.leave();
		await serf.willShow('mesh-1', { status: 'left' });
		const again = await startMesh({ port, seeds: [serf.address] });
		await serf.willShow('mesh-1', shown(mesh));
		await again.willShow('serf-1', { state: 'alive' });
		await again.leave();
		await serf.willShow('mesh-1', { status: 'left' });
	});

	it("an agent's crash is shown as dead", async () => {
		const { serf, mesh } = await pair();
		serf.process.signal('SIGKILL');
		await mesh.willShow('serf-1', { state: 'dead' });
	});

	it('the cluster recovers from a 3 s stall of a Serf agent', async () => {
		const { serf, mesh } = await pair();
		await serf.process.stall(3_000);
		await mesh.willShow('serf-1', { state: 'alive' });
		await serf.willShow('mesh-1', { status: 'alive' });
		await staysFor(3_000, async () => {
			await mesh.shows('serf-1', { state: 'alive' });
			await serf.shows('mesh-1', { status: 'alive' });
		});
	});

	it('the cluster recovers from a 3 s stall of our node', async () => {
		const { serf, mesh } = await pair();
		await mesh.process.stall(3_000);
		await serf.willShow('mesh-1', { status: 'alive' });
		await mesh.willShow('serf-1', { state: 'alive' });
		await staysFor(3_000, async () => {
			await mesh.shows('serf-1', { state: 'alive' });
			await serf.shows('mesh-1', { status: 'alive' });
		});
	});
});

const ROUTINE = [
	'[DEBUG] memberlist: Stream connection from=#.#.#.#:#',
	'[DEBUG] memberlist: Initiating push/pull sync with',
];
